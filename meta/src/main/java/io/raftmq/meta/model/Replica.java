package io.raftmq.meta.model;

import io.raftmq.store.PeerAddress;

/**
 * One replica of a partition.
 *
 * @param node the node's id; {@link #UNKNOWN_NODE} if the peer belongs to no node of the cluster
 * @param peer its address in the partition's Raft group
 */
public record Replica(int node, PeerAddress peer) {
    /** Stands for the id of a node that is not in the cluster. */
    public static final int UNKNOWN_NODE = -1;

    /** Stands for all replicas of a partition of which a recovery found no usable copy. */
    public static final Replica OFFLINE = new Replica(UNKNOWN_NODE, new PeerAddress("(offline)", 1, 0));

    private static final String VACANT = "(vacant)";

    /** A target that stands for a replica lost in a recovery, until a node is found for it. {@code slot} tells them apart. */
    public static Replica vacancy(int slot) {
        return new Replica(UNKNOWN_NODE, new PeerAddress(VACANT, 1, slot));
    }

    public boolean isVacancy() {
        return node == UNKNOWN_NODE && peer.host().equals(VACANT);
    }
}
