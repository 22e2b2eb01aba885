package io.raftmq.broker.tool.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.tool.migrate.LitePosition.Mark;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.wire.KeyedPartition;
import io.raftmq.client.wire.LiteTopics;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.meta.record.FeatureLevel;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A mirrored parent of lite topics. Subscribers look for a lite topic in the partition of its name, so the copies cannot keep their
 * queues as in a {@link Layout}.
 *
 * @param partitions those that hold lite topics; none before the topic exists here
 */
record LiteParent(String topic, List<LitePartition> partitions) {
    /** RocketMQ takes classic messages without a lite topic, and a parent here does not. */
    private static final String UNNAMED = "raftmq-unnamed";

    /** What a committed offset's metadata leaves for the marks, and what each needs besides its queue's name. */
    private static final int CHECKPOINT_BYTES = 4_000;

    private static final int MARK_BYTES = 23;

    /** Null if the topic is mirrored queue by queue. Changes nothing. */
    static @Nullable LiteParent find(Source source, Target target, String topic, List<SourceQueue> queues) {
        if (SystemTopic.groupOf(topic) != null || target.featureLevel() < FeatureLevel.LITE) {
            return null;
        }
        TopicDescription here = target.admin().describeTopic(topic).orElse(null);
        if (here == null) {
            return isParentAtSource(source, topic, queues) ? new LiteParent(topic, List.of()) : null;
        }
        String checkpoint = new TargetPartition(target, here, 0).bounds().getMetadata();
        boolean lite = checkpoint.isEmpty()
                ? target.admin().hasLiteTopics(topic)
                        || (isParentAtSource(source, topic, queues) && isEmpty(target, here))
                : LitePosition.isCheckpoint(checkpoint);
        return lite ? read(target, here) : null;
    }

    /** For a topic with lite messages that {@link #find} does not find. */
    static String notMirrored(String topic) {
        return "topic " + topic
                + " is mirrored without its lite topics, so their subscribers will not get the copies. If it has any,"
                + " delete it here, create it with --lite at feature level " + FeatureLevel.LITE
                + ", and mirror it again";
    }

    private static boolean isParentAtSource(Source source, String topic, List<SourceQueue> queues) {
        return !queues.isEmpty()
                && attribute(source, topic, queues.get(0).broker(), "message.type")
                        .asText()
                        .equals(LiteTopics.MESSAGE_TYPE);
    }

    private static JsonNode attribute(Source source, String topic, String broker, String name) {
        return source.topicConfig(topic, broker).path("attributes").path(name);
    }

    private static boolean isEmpty(Target target, TopicDescription topic) {
        return IntStream.range(0, topic.partitions().size())
                .allMatch(number ->
                        new TargetPartition(target, topic, number).bounds().getEndOffset() == 0);
    }

    static LiteParent read(Target target, TopicDescription here) {
        return new LiteParent(
                here.name(),
                IntStream.range(0, target.firstPartitions(here))
                        .mapToObj(number -> new LitePartition(new TargetPartition(target, here, number)))
                        .toList());
    }

    /** @throws MigrationException if the message cannot be copied */
    static MessageRecord copy(SourceMessage message, SourceQueue queue) {
        String name = message.properties().getOrDefault(LiteTopics.PROPERTY, "");
        String problem = name.isEmpty() ? null : LiteTopics.problem(name);
        if (problem != null) {
            throw message.unreadable(problem);
        }
        return message.copy(queue, name.isEmpty() ? UNNAMED : name);
    }

    /** Creates the topic if needed, and stores where new queues start. */
    LiteParent follow(Source source, Target target, List<SourceQueue> queues) {
        String problem = sizeProblem(queues);
        if (problem != null) {
            throw new MigrationException(problem);
        }
        LiteParent parent = partitions.isEmpty()
                ? read(
                        target,
                        CopiedSettings.createTopic(
                                source, target, topic, queues.get(0).broker(), queues.size()))
                : this;
        if (parent.queues().isEmpty()) {
            target.admin().setLiteTopics(topic, true);
        }
        Map<SourceQueue, Mark> starts = new HashMap<>();
        parent.unassigned(queues).forEach(queue -> starts.put(queue, new Mark(source.start(topic, queue), 0)));
        parent.partitions.forEach(partition -> partition.start(starts));
        Layout.requireOtherCluster(source, target, topic, queues);
        return parent;
    }

    /** Null if a checkpoint has room for these queues. */
    @Nullable
    String sizeProblem(List<SourceQueue> queues) {
        int bytes = queues.stream()
                .mapToInt(queue -> queue.toString().getBytes(StandardCharsets.UTF_8).length + MARK_BYTES)
                .sum();
        return bytes <= CHECKPOINT_BYTES
                ? null
                : "topic " + topic + " has " + queues.size() + " queues, and the mirror takes about "
                        + queues.size() * CHECKPOINT_BYTES / bytes
                        + " for lite topics; drain it in RocketMQ, and select the others with --topic";
    }

    boolean expiresAt(Source source, String broker) {
        return attribute(source, topic, broker, "lite.topic.expiration").asInt() > 0;
    }

    TopicDescription here() {
        return partitions.get(0).partition().topic();
    }

    int partitionOf(MessageRecord copy) {
        return KeyedPartition.of(Objects.requireNonNull(copy.messageGroup()), partitions.size());
    }

    /** The mirrored queues in order; also those of a broker that is down. */
    List<SourceQueue> queues() {
        return partitions.stream()
                .limit(1)
                .flatMap(first -> first.position().marks().keySet().stream())
                .filter(queue -> next(queue) >= 0)
                .sorted()
                .toList();
    }

    List<SourceQueue> unassigned(List<SourceQueue> queues) {
        return queues.stream().filter(queue -> next(queue) < 0).toList();
    }

    /** The source offset below which everything is copied; -1 if the queue is not mirrored. */
    long next(SourceQueue queue) {
        return partitions.stream()
                .mapToLong(partition -> partition.position().next(queue))
                .min()
                .orElse(-1);
    }

    Mark furthest(SourceQueue queue) {
        Mark none = new Mark(0, 0);
        return partitions.stream()
                .map(partition -> partition.position().marks().getOrDefault(queue, none))
                .reduce(none, Mark::max);
    }

    /** As {@link Continuity#check}. A rewind would make the offsets within lite topics ambiguous, so none is accepted. */
    void checkContinuity(Source source, SourceQueue queue) {
        Mark mark = furthest(queue);
        Source.Pulled pulled = source.pull(topic, queue, Math.max(0, mark.next() - 1), 1);
        if (pulled.end() < mark.next()
                || pulled.messages().stream()
                        .anyMatch(message -> mark.checksum() != 0
                                && message.offset() == mark.next() - 1
                                && Digest.of(copy(message, queue)) != mark.checksum())) {
            throw new MigrationException(
                    "the source's queue " + queue + " has lost messages that were copied, and --accept-rewind"
                            + " does not apply to lite topics. Delete topic " + topic
                            + " here, mirror it again, and move its groups again");
        }
    }
}
