package io.raftmq.client;

import java.util.List;

/**
 * What a partition holds, and the consumer groups that have progress in it or subscribe to its topic.
 *
 * @param logStartOffset the oldest retained offset
 * @param endOffset the offset that the next message will get
 * @param bytes the stored size of the retained messages on one replica
 */
public record PartitionUsage(
        TopicPartition partition, long logStartOffset, long endOffset, long bytes, List<Group> groups) {
    public PartitionUsage {
        groups = List.copyOf(groups);
    }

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
