package io.raftmq.client;

import java.util.List;

/**
 * The moves that would spread replicas and preferred leaders evenly over the nodes.
 *
 * @param moves at most 10,000; plan again afterwards if there are that many
 * @param skippedPartitions partitions that were left out because they are moving or being repaired, or have a replica on a node that
 *     is down or draining
 */
public record RebalancePlan(List<Move> moves, List<NodeLoad> nodes, int skippedPartitions) {
    /** A partition's node ids before and after, the preferred leader first. */
    public record Move(String topic, long topicUid, int partition, List<Integer> from, List<Integer> to) {
        /** Returns false if only the preferred leader changes. */
        public boolean copiesData() {
            return !from.containsAll(to);
        }
    }

    /** A node's replicas and preferred leaders, now and after the moves. */
    public record NodeLoad(int nodeId, String rack, int replicas, int replicasAfter, int leaders, int leadersAfter) {}
}
