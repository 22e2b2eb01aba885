package io.raftmq.chaos.history;

/** What RocketMQ's push consumers processed and committed. Times as in {@link Event}. */
public sealed interface ClassicEvent extends Event {
    /** The key of a message that was not sent with a selector. */
    int NO_KEY = -1;

    /** The queue of a gRPC client's message: its members own no queues. */
    int NO_QUEUE = -1;

    /** The two groups that consume every message, by the kind of their listeners. */
    enum Group {
        CONCURRENT,
        ORDERLY
    }

    /**
     * A listener was called.
     *
     * @param key all messages of a key come from one sender, one at a time
     */
    record Processing(long nanos, Group group, String member, Stamp stamp, int queue, int key)
            implements ClassicEvent {}

    /** That listener is about to return. */
    record Processed(long nanos, Group group, String member, Stamp stamp, int queue, boolean succeeded)
            implements ClassicEvent {}

    /** A node responded with a group's committed offset to a request that began at {@code asked}. */
    record OffsetSampled(long nanos, long asked, int node, Group group, int queue, long offset)
            implements ClassicEvent {}
}
