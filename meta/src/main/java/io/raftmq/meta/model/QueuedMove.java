package io.raftmq.meta.model;

import io.raftmq.store.GroupId;
import java.util.List;

/**
 * A move that waits for its turn.
 *
 * @param from the nodes that the partition was on when the move was planned; it is dropped if they change
 * @param to node ids, the preferred leader first; empty to reach the topic's replication factor on nodes chosen later
 * @param maxConcurrent it begins only while fewer partitions than this are moving
 */
public record QueuedMove(GroupId id, List<Integer> from, List<Integer> to, int maxConcurrent) {
    public QueuedMove {
        from = List.copyOf(from);
        to = List.copyOf(to);
    }

    /** Whether it follows from a change of the replication factor or a site switch, and not from a rebalance. */
    public boolean isResize() {
        return to.isEmpty();
    }
}
