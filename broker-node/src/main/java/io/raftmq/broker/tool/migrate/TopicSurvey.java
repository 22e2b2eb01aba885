package io.raftmq.broker.tool.migrate;

import io.raftmq.client.wire.LiteTopics;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.text.Counts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What mirroring a topic involves.
 *
 * @param partitions the number that the topic will have here
 * @param bytes an estimate of what is still to be stored, by partition
 * @param keyChange why a key's new messages will not follow its copies in one partition; null if they will
 */
record TopicSurvey(
        Layout layout,
        List<SourceQueue> queues,
        int partitions,
        long messages,
        long toCopy,
        Map<Integer, Long> bytes,
        boolean hasLiteTopics,
        @Nullable String keyChange) {
    private static final int SAMPLES = 8;
    private static final int SAMPLE_MESSAGES = 16;

    /** Changes nothing. */
    static TopicSurvey of(Source source, Source.Route route, Layout layout) {
        String topic = layout.topic();
        Map<SourceQueue, Integer> assignment = layout.assignment();
        Map<SourceQueue, Long> copied = new HashMap<>();
        layout.links().forEach(link -> copied.put(link.queue(), link.position().next()));
        long messages = 0;
        long toCopy = 0;
        Map<Integer, Long> bytes = new HashMap<>();
        boolean messageGroups = false;
        boolean liteTopics = false;
        for (SourceQueue queue : route.queues()) {
            long start = source.start(topic, queue);
            long end = source.end(topic, queue);
            long from = Math.max(start, copied.getOrDefault(queue, start));
            messages += end - start;
            toCopy += Math.max(0, end - from);
            bytes.put(Objects.requireNonNull(assignment.get(queue)), estimate(source, topic, queue, from, end));
            if (!messageGroups && start < end) {
                for (var copy : sample(source, topic, queue, Math.max(start, end - SAMPLE_MESSAGES), SAMPLE_MESSAGES)) {
                    messageGroups |= copy.messageGroup() != null;
                    liteTopics |= copy.properties().containsKey(LiteTopics.PROPERTY);
                }
            }
        }
        int partitions = Math.max(
                assignment.size(), layout.links().size() + layout.free().size());
        return new TopicSurvey(
                layout,
                route.queues(),
                partitions,
                messages,
                toCopy,
                bytes,
                liteTopics,
                SystemTopic.groupOf(topic) != null ? null : keyChange(route, assignment, partitions, messageGroups));
    }

    /** RocketMQ does not know a queue's size, and compresses bodies differently. */
    private static long estimate(Source source, String topic, SourceQueue queue, long from, long to) {
        long stride = Math.max(1, (to - from + SAMPLES - 1) / SAMPLES);
        long bytes = 0;
        for (long at = from; at < to; at += stride) {
            long count = Math.min(stride, to - at);
            List<MessageRecord> sample = sample(source, topic, queue, at, (int) Math.min(count, SAMPLE_MESSAGES));
            if (!sample.isEmpty()) {
                bytes += Room.cost(TargetPartition.storedBytes(sample), sample.size()) * count / sample.size();
            }
        }
        return bytes;
    }

    private static List<MessageRecord> sample(Source source, String topic, SourceQueue queue, long offset, int count) {
        List<MessageRecord> copies = new ArrayList<>();
        int bytes = 0;
        try {
            for (SourceMessage message :
                    source.pull(topic, queue, offset, count).messages()) {
                MessageRecord copy = message.copy(queue);
                copies.add(copy);
                bytes += copy.body().length;
                if (bytes > TargetPartition.FETCH_BYTES) {
                    break;
                }
            }
        } catch (MigrationException | IllegalStateException unreadable) {
            // The mirror reports it when it gets there.
        }
        return copies;
    }

    private static @Nullable String keyChange(
            Source.Route route, Map<SourceQueue, Integer> assignment, int partitions, boolean messageGroups) {
        List<SourceQueue> writable = route.writable();
        if (partitions == 1) {
            return null;
        } else if (route.customOrder()) {
            return "RocketMQ's name server gives producers its own queue list (orderTopicConf)";
        } else if (writable.size() != partitions) {
            return "producers choose from " + Counts.of(writable.size(), "queue") + " at the source, and from "
                    + partitions + " here";
        } else if (IntStream.range(0, partitions).anyMatch(i -> !Objects.equals(assignment.get(writable.get(i)), i))) {
            return "queues that appeared after the first mirror come last here";
        }
        return messageGroups ? "it has message groups, which are hashed differently here" : null;
    }

    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        String topic = "topic " + layout.topic();
        if (hasLiteTopics) {
            warnings.add(topic
                    + " has lite topics, and their subscribers will not get the copies. Let them drain it in RocketMQ,"
                    + " and run raftmq topic alter --lite here once the mirror has ended");
        }
        if (keyChange != null) {
            warnings.add(
                    "keys of " + topic + " change their queue: " + keyChange
                            + ". To keep their order, stop the producers and let every group drain the topic before you start them here");
        }
        if (!layout.unassigned().isEmpty()
                && layout.free().values().stream().anyMatch(position -> position.offset() > 0)) {
            warnings.add(topic + " already has other messages here, so moved groups will repeat messages");
        }
        int created = layout.free().size();
        if (layout.links().isEmpty()
                && created > 0
                && created < partitions
                && SystemTopic.groupOf(layout.topic()) == null) {
            warnings.add(
                    topic + " was created here with " + Counts.of(created, "partition") + " and needs " + partitions
                            + ". Message groups, dedupe keys and claims never use added partitions, so delete it and create it with "
                            + partitions);
        }
        return warnings;
    }
}
