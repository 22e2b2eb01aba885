package io.raftmq.client;

import java.util.List;

/**
 * Whether a node may stop now.
 *
 * @param obstacles why it must keep running until other nodes have recovered
 * @param warnings what is unavailable whenever it is down, for having fewer than three replicas
 */
public record StopCheck(int nodeId, List<String> obstacles, List<String> warnings) {
    /** Copies the lists. */
    public StopCheck {
        obstacles = List.copyOf(obstacles);
        warnings = List.copyOf(warnings);
    }

    /** Whether the metadata and every partition of the node keep a quorum without it. */
    public boolean safe() {
        return obstacles.isEmpty() && warnings.isEmpty();
    }
}
