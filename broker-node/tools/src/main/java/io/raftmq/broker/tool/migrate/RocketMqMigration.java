package io.raftmq.broker.tool.migrate;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.tool.migrate.config.BrokerUsers;
import io.raftmq.broker.tool.migrate.config.ConfigMigration;
import io.raftmq.broker.tool.migrate.config.ConvertedConfig;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.cli.support.Migration;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.wire.SystemTopic;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The entry point of {@code raftmq migrate}, and what its steps share. */
public final class RocketMqMigration implements Migration {
    @Override
    public Shown config(
            @Nullable Path brokerConf,
            List<Path> aclFiles,
            @Nullable From from,
            Duration timeout,
            @Nullable Path output)
            throws IOException {
        ConvertedConfig converted =
                ConfigMigration.convert(brokerConf, aclFiles, from == null ? List.of() : users(from, timeout));
        if (output != null) {
            converted.writeTo(output);
        }
        return converted;
    }

    private static List<BrokerUsers> users(From from, Duration timeout) {
        try (Source source = new Source(from, timeout)) {
            List<String> brokers = source.brokers();
            if (brokers.isEmpty()) {
                throw new MigrationException("RocketMQ's name server lists no broker");
            }
            return brokers.stream().map(source::users).toList();
        }
    }

    @Override
    public void plan(Job job) {
        run(job, (source, target) -> new Plan(job, source, target).print());
    }

    @Override
    public void mirror(Job job, MirrorOptions options) {
        run(job, (source, target) -> new Mirror(job, options, source, target).run());
    }

    @Override
    public void group(Job job, String group, @Nullable Clients clients, boolean allowRepeats) {
        run(job, (source, target) -> new GroupMove(job, source, target, group, clients, allowRepeats).run());
    }

    @Override
    public void verify(Job job, boolean allowLag, List<String> ignoredGroups) {
        run(job, (source, target) -> new Verification(job, source, target).run(allowLag, ignoredGroups));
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
            if (topics.stream().noneMatch(topic -> group.equals(SystemTopic.groupOf(topic)))
                    && !source.groups().containsKey(group)) {
                throw new MigrationException("RocketMQ has no group " + group + ", or uses it internally");
            }
        }
        if (!job.isWhole()) {
            topics.removeIf(topic -> {
                String group = SystemTopic.groupOf(topic);
                return !job.topics().contains(topic)
                        && (group == null || !job.groups().contains(group));
            });
        } else {
            topics.removeAll(popRetryTopics(source, topics));
        }
        return topics;
    }

    /** No consumer here would read them, and their names need not be valid. {@code migrate group} takes what they hold. */
    private static Set<String> popRetryTopics(Source source, Set<String> topics) {
        Set<String> found = new HashSet<>();
        for (String topic : topics) {
            for (int i = 0; SystemTopic.RETRY.matches(topic) && i < topic.length(); i++) {
                if (topic.charAt(i) == '+' || (topic.charAt(i) == '_' && topics.contains(topic.substring(i + 1)))) {
                    found.add(topic);
                }
            }
        }
        if (!found.isEmpty()) {
            source.knownGroups().forEach(group -> found.remove(SystemTopic.RETRY.of(group)));
        }
        return found;
    }

    /** The topics that have been mirrored, other than those given. A name server forgets a topic while its brokers are down. */
    static List<String> mirrored(Target target, Set<String> except) {
        return target.admin().listTopics().stream()
                .filter(name -> !except.contains(TopicNames.toClient(name)))
                .flatMap(name -> target.admin().describeTopic(name).stream())
                .filter(topic -> hasCheckpoint(target, topic))
                .map(topic -> TopicNames.toClient(topic.name()))
                .toList();
    }

    private static boolean hasCheckpoint(Target target, TopicDescription topic) {
        return IntStream.range(0, topic.partitions().size())
                .filter(number -> !Target.isOffline(topic, number))
                .limit(1)
                .anyMatch(number -> !new TargetPartition(target, topic, number)
                        .bounds()
                        .getMetadata()
                        .isEmpty());
    }

    /** The source offset of the first copy from an offset on; the mirror's next one if there is none. */
    static long firstCopy(Layout.Link link, long from) {
        long[] first = {link.position().next()};
        link.partition().scan(from, link.position().offset(), true, (offset, copy) -> {
            boolean orphan = link.position().history().isOrphan(offset, copy);
            if (!orphan) {
                first[0] = SourceMessage.offsetOf(copy);
            }
            return orphan;
        });
        return first[0];
    }

    /** The job's topics, with the retry topics of the groups that read them. These need not exist yet. */
    static SortedSet<String> withRetries(Job job, Source source, SourceOffsets offsets) {
        SortedSet<String> topics = selected(job, source);
        for (String group : source.groups().keySet()) {
            if (job.groups().contains(group) || job.topics().stream().anyMatch(offsets.topics(group)::contains)) {
                topics.add(SystemTopic.RETRY.of(group));
            }
        }
        return topics;
    }

    static Waiting waiting(Job job, Source source, SourceOffsets offsets) {
        return new Waiting(source, offsets, job.isWhole() ? null : withRetries(job, source, offsets));
    }

    static void pause(long ms) {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MigrationException("interrupted");
        }
    }
}
