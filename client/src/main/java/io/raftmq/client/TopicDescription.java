package io.raftmq.client;

import java.util.List;

/**
 * Describes a topic.
 *
 * @param uid the topic's unique number, which is never reused, even for a topic with the same name
 * @param settings all settings; no component is null
 */
public record TopicDescription(String name, long uid, List<Partition> partitions, TopicSettings settings) {
    /**
     * Describes a partition.
     *
     * @param leader the leader's node id, or -1 while there is none
     * @param replicas the node ids of the replicas
     * @param targetReplicas the destination of a move in progress, or empty if there is none
     * @param standbys the nodes of the standby site that are to hold a copy
     */
    public record Partition(
            int partition,
            int leader,
            long leaderTerm,
            List<Integer> replicas,
            List<Integer> targetReplicas,
            List<Integer> standbys) {
        /** Creates a partition without standby copies. */
        public Partition(
                int partition, int leader, long leaderTerm, List<Integer> replicas, List<Integer> targetReplicas) {
            this(partition, leader, leaderTerm, replicas, targetReplicas, List.of());
        }
    }
}
