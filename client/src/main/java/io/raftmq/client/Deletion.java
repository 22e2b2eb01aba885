package io.raftmq.client;

import java.util.List;

/**
 * What a deletion takes, or would take, from a topic.
 *
 * @param unavailable the partitions that are not counted, because no leader responded
 * @param plan the argument for {@link Admin#trimTopic}; empty unless this is a trim
 */
public record Deletion(List<Partition> partitions, List<TopicPartition> unavailable, String plan) {
    public Deletion {
        partitions = List.copyOf(partitions);
        unavailable = List.copyOf(unavailable);
    }

    /**
     * One partition before the deletion.
     *
     * @param offset the messages below it are deleted
     * @param timers the pending delayed messages; they are deleted only with the topic
     * @param transactions the open transactions; they are deleted only with the topic
     * @param groups the unconsumed messages and the dead letters that each group loses; its filter is not applied. The first
     *     partition also lists the waiting retries of classic groups that only this topic's retention has kept
     */
    public record Partition(
            int partition,
            long logStartOffset,
            long offset,
            long endOffset,
            long timers,
            long transactions,
            List<PartitionUsage.Group> groups) {
        public Partition {
            groups = List.copyOf(groups);
        }

        /** Returns the number of retained messages that are deleted, consumed or not. */
        public long messages() {
            return Math.max(0, offset - logStartOffset);
        }
    }
}
