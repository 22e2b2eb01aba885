package io.raftmq.broker.replica.host;

import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;

/** What a leader has to know about the other nodes' disk space. */
public interface PeerSpace {
    /** Every node has room. */
    PeerSpace AMPLE = new PeerSpace() {};

    /** False if the peer's node is running out of space, and leadership is better kept here. */
    default boolean mayLead(PeerAddress peer) {
        return true;
    }

    /** Whether the peer's replica takes no entries for lack of space. */
    default boolean isPaused(PeerAddress peer, GroupId id) {
        return false;
    }
}
