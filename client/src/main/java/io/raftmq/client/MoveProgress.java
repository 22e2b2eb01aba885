package io.raftmq.client;

/**
 * The partition moves that the cluster has yet to finish.
 *
 * @param queued moves of a rebalance or of a changed replication factor that have not begun
 * @param moving partitions that are moving, for whatever reason
 */
public record MoveProgress(int queued, int moving) {
    /** Returns whether no move is left. */
    public boolean done() {
        return queued == 0 && moving == 0;
    }
}
