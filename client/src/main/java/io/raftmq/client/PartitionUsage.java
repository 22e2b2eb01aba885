package io.raftmq.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a partition holds, and the consumer groups that have progress in it or subscribe to its topic.
 *
 * @param logStartOffset the oldest retained offset
 * @param endOffset the offset that the next message will get
 * @param bytes the stored size of the retained messages on one replica, including archived ones
 * @param tier null unless the topic is or was tiered
 */
public record PartitionUsage(
        TopicPartition partition,
        long logStartOffset,
        long endOffset,
        long bytes,
        List<Group> groups,
        @Nullable Tier tier) {
    public PartitionUsage {
        groups = List.copyOf(groups);
    }

    /** For a topic without tiered storage. */
    public PartitionUsage(
            TopicPartition partition, long logStartOffset, long endOffset, long bytes, List<Group> groups) {
        this(partition, logStartOffset, endOffset, bytes, groups, null);
    }

    /**
     * Where the messages of a tiered topic are. Recent ones are both local and archived.
     *
     * @param localBytes the size of the retained messages that each replica keeps on its disk
     * @param archivedBytes the size of the objects in the store, without expired ones
     * @param unarchivedBytes the size of the messages that wait for their upload; 0 while uploads are off
     * @param uploadLag the age of the oldest of these messages
     * @param storeFailure why the leader cannot use the store; empty if it can
     */
    public record Tier(
            long localBytes, long archivedBytes, long unarchivedBytes, Duration uploadLag, String storeFailure) {}

    /**
     * A consumer group in one partition.
     *
     * @param lag the number of unconsumed messages, including outstanding ones; all retained messages if the group has not
     *     started here, and 0 if it no longer subscribes to the topic
     */
    public record Group(String name, long lag, long deadLetters) {}

    /**
     * The result of {@link Admin#usage}.
     *
     * @param unavailable the partitions for which no leader responded
     */
    public record Report(List<PartitionUsage> partitions, List<TopicPartition> unavailable) {
        public Report {
            partitions = List.copyOf(partitions);
            unavailable = List.copyOf(unavailable);
        }
    }
}
