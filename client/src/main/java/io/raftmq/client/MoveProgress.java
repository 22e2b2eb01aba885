package io.raftmq.client;

import java.util.List;

/**
 * The partition moves that the cluster has yet to finish.
 *
 * @param queued moves of a rebalance or of a changed replication factor that have not begun
 * @param moving partitions that are moving, for whatever reason
 * @param waiting for up to ten moves that lack disk space or a node, the reason
 */
public record MoveProgress(int queued, int moving, List<String> waiting) {
    public MoveProgress(int queued, int moving) {
        this(queued, moving, List.of());
    }

    /** Returns whether no move is left. */
    public boolean done() {
        return queued == 0 && moving == 0;
    }
}
