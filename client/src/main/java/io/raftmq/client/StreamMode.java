package io.raftmq.client;

/** Determines how the members of a stream consumer's group divide its partitions. */
public enum StreamMode {
    /** The metadata group assigns each partition to one member. */
    QUEUE_BOUND,
    /** One member owns all partitions, and the others stand by. */
    EXCLUSIVE,
    /** Every member reads every message and has its own offsets. */
    BROADCAST
}
