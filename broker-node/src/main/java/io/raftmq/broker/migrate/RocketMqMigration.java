package io.raftmq.broker.migrate;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.client.cli.support.Json;
import io.raftmq.client.cli.support.Migration;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The entry point of {@code raftmq migrate}, its plan, and what its steps share. */
public final class RocketMqMigration implements Migration {
    @Override
    public void plan(Job job) {
        run(job, (source, target) -> plan(job, source, target));
    }

    @Override
    public void mirror(Job job, MirrorOptions options) {
        run(job, (source, target) -> new Mirror(job, options, source, target).run());
    }

    @Override
    public void group(Job job, String group, boolean allowRepeats) {
        run(job, (source, target) -> new GroupMove(job, source, target, group, allowRepeats).run());
    }

    @Override
    public void verify(Job job, boolean allowLag) {
        run(job, (source, target) -> new Verification(job, source, target).run(allowLag));
    }

    private static void run(Job job, BiConsumer<Source, Target> step) {
        try (Source source = new Source(job.from(), job.target().adminTimeout());
                Target target = new Target(job.admin(), job.target())) {
            step.accept(source, target);
        }
    }

    /** The source's topics that the job names. */
    static SortedSet<String> selected(Job job, Source source) {
        SortedSet<String> topics = source.topics();
        for (String topic : job.topics()) {
            if (!topics.contains(topic)) {
                throw new MigrationException("RocketMQ has no topic " + topic + ", or uses it internally");
            }
        }
        for (String group : job.groups()) {
            if (topics.stream().noneMatch(topic -> group.equals(TopicNames.groupOf(topic)))
                    && !source.groups().containsKey(group)) {
                throw new MigrationException("RocketMQ has no group " + group + ", or uses it internally");
            }
        }
        if (!job.topics().isEmpty() || !job.groups().isEmpty()) {
            topics.removeIf(topic -> {
                String group = TopicNames.groupOf(topic);
                return !job.topics().contains(topic)
                        && (group == null || !job.groups().contains(group));
            });
        }
        return topics;
    }

    /** The topics that have been mirrored, other than those given. A name server forgets a topic while its brokers are down. */
    static List<String> mirrored(Target target, Set<String> except) {
        return target.admin().listTopics().stream()
                .filter(name -> !except.contains(TopicNames.toClient(name)))
                .flatMap(name -> target.admin().describeTopic(name).stream())
                .filter(topic -> !new TargetPartition(target, topic, 0)
                        .bounds()
                        .getMetadata()
                        .isEmpty())
                .map(topic -> TopicNames.toClient(topic.name()))
                .toList();
    }

    /** The source offset of the first copy from an offset on; the mirror's next one if there is none. */
    static long firstCopy(Layout.Link link, long from) {
        for (long offset = from; offset < link.position().offset(); ) {
            for (TargetPartition.Batch batch : link.partition().fetch(offset, TargetPartition.FETCH_BYTES)) {
                if (batch.isCopy()) {
                    return SourceMessage.offsetOf(batch.messages().get((int) Math.max(0, offset - batch.offset())));
                }
                offset = batch.end();
            }
        }
        return link.position().next();
    }

    static String describeWaiting(@Nullable Long waiting) {
        return "Delayed messages and retries that are not due yet at the source: "
                + (waiting == null ? "unknown" : waiting);
    }

    private static void plan(Job job, Source source, Target target) {
        Table topicTable = new Table("TOPIC", "QUEUES", "MESSAGES", "TO COPY", "HERE");
        List<Object> topics = new ArrayList<>();
        for (String topic : selected(job, source)) {
            Source.Route route = source.route(topic);
            if (route.unreadable() > 0) {
                job.warn()
                        .accept(
                                "topic " + topic + " has " + route.unreadable()
                                        + " more write queues than read queues, which are not copied; raise its read queue count");
            }
            Layout layout = Layout.read(target, topic, route.queues());
            Map<SourceQueue, Long> copied = new HashMap<>();
            layout.links()
                    .forEach(link -> copied.put(link.queue(), link.position().next()));
            long messages = 0;
            long toCopy = 0;
            for (SourceQueue queue : route.queues()) {
                long start = source.start(topic, queue);
                long end = source.end(topic, queue);
                messages += end - start;
                toCopy += Math.max(0, end - copied.getOrDefault(queue, start));
            }
            String state =
                    !layout.links().isEmpty() ? "mirrored" : layout.free().isEmpty() ? "new" : "exists";
            if (layout.free().values().stream().anyMatch(position -> position.offset() > 0)
                    && !layout.unassigned().isEmpty()) {
                job.warn()
                        .accept("topic " + topic
                                + " already has other messages here, so moved groups will repeat messages");
            }
            topicTable.row(topic, route.queues().size(), messages, toCopy, state);
            topics.add(Json.map(
                    "topic",
                    topic,
                    "queues",
                    route.queues().size(),
                    "messages",
                    messages,
                    "toCopy",
                    toCopy,
                    "here",
                    state));
        }
        Table groupTable = new Table("GROUP", "CONSUMERS", "RETRIES", "HERE");
        List<Object> groups = new ArrayList<>();
        Set<String> here = new HashSet<>(target.admin().listGroups());
        source.groups().forEach((group, retries) -> {
            if (job.groups().isEmpty() || job.groups().contains(group)) {
                int consumers = source.consumers(group).size();
                String state = here.contains(group) ? "exists" : "new";
                groupTable.row(group, consumers, retries, state);
                groups.add(Json.map("group", group, "consumers", consumers, "retries", retries, "here", state));
            }
        });
        Long waiting = source.waiting();
        job.out()
                .accept(Shown.of(
                        topicTable + "\n\n" + groupTable + "\n\n" + describeWaiting(waiting),
                        Json.map("topics", topics, "groups", groups, "waitingAtSource", waiting)));
    }
}
