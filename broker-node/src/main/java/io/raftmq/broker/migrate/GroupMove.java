package io.raftmq.broker.migrate;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.cli.support.Json;
import io.raftmq.client.cli.support.Migration;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/** {@code migrate group}: translates a stopped group's offsets. Everything is checked before anything is changed. */
final class GroupMove {
    private final Migration.Job job;
    private final Source source;
    private final Target target;
    private final String group;
    private final boolean allowRepeats;

    /** @param repeats messages that the group has consumed and will receive again */
    private record Move(Layout.Link link, long sourceOffset, long offset, long repeats) {}

    GroupMove(Migration.Job job, Source source, Target target, String group, boolean allowRepeats) {
        this.job = job;
        this.source = source;
        this.target = target;
        this.group = group;
        this.allowRepeats = allowRepeats;
    }

    void run() {
        Integer retries = source.groups().get(group);
        if (retries == null) {
            throw refusal("RocketMQ has no such group; raftmq migrate plan lists its groups");
        }
        requireStopped();
        List<Move> moves = new ArrayList<>();
        SortedSet<String> topics = job.topics().isEmpty() ? source.topics() : RocketMqMigration.selected(job, source);
        List<String> missing = job.topics().isEmpty() ? RocketMqMigration.mirrored(target, topics) : List.of();
        if (!missing.isEmpty()) {
            throw refusal("topic " + missing.get(0)
                    + " is mirrored, but the source does not list it now. Start its brokers, or"
                    + " name the group's topics with --topic");
        }
        for (String topic : topics) {
            if (!topic.startsWith(TopicNames.RETRY_PREFIX) || topic.equals(TopicNames.RETRY_PREFIX + group)) {
                plan(topic, moves);
            }
        }
        if (moves.stream().allMatch(move -> move.link().topic().startsWith(TopicNames.RETRY_PREFIX))) {
            throw refusal("it has no offsets at the source. A broadcast or unused group needs only the new address");
        }
        requireStopped();
        target.registerGroup(
                group,
                moves.stream()
                        .map(move -> move.link().partition().topic().name())
                        .distinct()
                        .toList());
        if (retries != Source.DEFAULT_RETRIES) {
            int most = io.raftmq.meta.model.GroupSettings.MOST_ATTEMPTS;
            int attempts = (int) Math.max(1, Math.min(most, retries + 1L));
            target.admin().alterGroup(group, GroupSettings.unchanged().withMaxAttempts(attempts));
        }
        moves.forEach(move -> move.link().partition().setOffset(group, move.offset()));
        print(moves);
    }

    private void requireStopped() {
        SortedSet<String> there = source.consumers(group);
        if (!there.isEmpty()) {
            throw refusal("it has " + there.size() + " live consumers at the source, such as " + there.first()
                    + "; stop them first");
        }
        List<String> here = target.admin()
                .describeGroup(group)
                .map(GroupDescription::members)
                .orElse(List.of());
        if (!here.isEmpty()) {
            throw refusal("it already has live consumers here, such as " + here.get(0));
        }
    }

    private void plan(String topic, List<Move> moves) {
        List<SourceQueue> queues = source.route(topic).queues();
        if (!topic.startsWith(TopicNames.RETRY_PREFIX)
                && queues.stream().allMatch(queue -> source.offset(group, topic, queue) < 0)) {
            return;
        }
        Layout layout = Layout.read(target, topic, queues);
        if (!layout.unassigned().isEmpty()) {
            throw refusal("queue " + layout.unassigned().get(0) + " of topic " + topic
                    + " is not mirrored yet. Mirror it, or name the group's current topics with --topic");
        }
        layout.links().forEach(link -> moves.add(plan(link)));
    }

    private Move plan(Layout.Link link) {
        long start = source.start(link.topic(), link.queue());
        // A queue without an offset is read from its start, which cannot lose a message.
        long committed = source.offset(group, link.topic(), link.queue());
        long wanted = committed < 0 ? 0 : committed;
        if (link.position().next() < wanted) {
            throw refusal("the mirror of " + link + " is at offset "
                    + link.position().next() + ", behind the group's " + wanted + "; let it catch up and try again");
        }
        Move move = translate(link, wanted, Math.max(start, wanted));
        if (move.repeats() > 0 && !allowRepeats) {
            throw refusal("producers wrote to " + link.partition()
                    + " before the group's offset was copied. To miss none of"
                    + " their messages it must receive up to " + move.repeats() + " others again; add --allow-repeats");
        }
        long existing = link.partition().offsetOf(group).getOffset();
        if (existing > move.offset() && !allowRepeats) {
            throw refusal("it is already at offset " + existing + " of " + link.partition()
                    + ", so it has probably moved. To" + " set it back to " + move.offset() + ", add --allow-repeats");
        }
        return move;
    }

    /**
     * Finds the first message that the group has not consumed: a copy from {@code wanted} on, or a message sent directly.
     *
     * @param needed the first source offset that the group could still receive at the source
     */
    private Move translate(Layout.Link link, long wanted, long needed) {
        Position position = link.position();
        long logStart = link.partition().bounds().getLogStartOffset();
        if (logStart > 0 && needed < position.next() && RocketMqMigration.firstCopy(link, logStart) > needed) {
            throw refusal("retention has removed copies that it has not consumed from " + link.partition()
                    + "; let it consume more at the source first");
        }
        long low = logStart;
        long high = Math.max(logStart, position.firstDirect() < 0 ? position.offset() : position.firstDirect());
        long consumedTo = -1;
        while (low < high) {
            long middle = (low + high) >>> 1;
            TargetPartition.Batch batch = link.partition().fetch(middle, 1).get(0);
            long origin = SourceMessage.offsetOf(batch.messages().get((int) (middle - batch.offset())));
            if (origin < wanted) {
                low = middle + 1;
                consumedTo = origin + 1;
            } else {
                high = middle;
            }
        }
        boolean beforeDirect = position.firstDirect() >= 0 && low >= position.firstDirect();
        long repeats =
                beforeDirect ? wanted - (consumedTo >= 0 ? consumedTo : RocketMqMigration.firstCopy(link, low)) : 0;
        return new Move(link, wanted, low, Math.max(0, repeats));
    }

    private MigrationException refusal(String why) {
        return new MigrationException("group " + group + " was not moved: " + why);
    }

    private void print(List<Move> moves) {
        Table table = new Table("TOPIC", "QUEUE", "SOURCE OFFSET", "PARTITION", "OFFSET", "REPEATS");
        List<Object> rows = new ArrayList<>();
        for (Move move : moves) {
            Layout.Link link = move.link();
            int partition = link.partition().partition();
            table.row(link.topic(), link.queue(), move.sourceOffset(), partition, move.offset(), move.repeats());
            rows.add(Json.map(
                    "topic", link.topic(),
                    "queue", link.queue().toString(),
                    "sourceOffset", move.sourceOffset(),
                    "partition", partition,
                    "offset", move.offset(),
                    "repeats", move.repeats()));
        }
        job.out()
                .accept(Shown.of(
                        table + "\nGroup " + group
                                + " has moved. Start its consumers with RaftMQ's address, and keep the mirror running.",
                        Json.map("group", group, "offsets", rows)));
    }
}
