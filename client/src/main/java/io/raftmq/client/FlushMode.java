package io.raftmq.client;

/** Determines when a topic acknowledges a message. */
public enum FlushMode {
    /** After a quorum of replicas has fsynced it. The message survives a simultaneous power failure of all nodes. */
    SYNC,
    /**
     * After a quorum has written it, before the fsync. This is faster, but a power failure of a majority can lose the
     * latest messages.
     */
    ASYNC
}
