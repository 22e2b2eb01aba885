package io.raftmq.client;

import org.jspecify.annotations.Nullable;

/** Determines how the members of a push consumer's group divide its messages. A group's mode cannot be changed. */
public enum PushMode {
    /** Any member can receive any message, under a lease. The cluster manages retries and dead letters. */
    SHARED(null),
    /** The metadata group assigns each partition to one member. */
    QUEUE_BOUND(StreamMode.QUEUE_BOUND),
    /** One member owns all partitions, and the others stand by. */
    EXCLUSIVE(StreamMode.EXCLUSIVE),
    /** Every member receives every message. The cluster stores separate offsets for each member. */
    BROADCAST(StreamMode.BROADCAST);

    private final @Nullable StreamMode streamed;

    PushMode(@Nullable StreamMode streamed) {
        this.streamed = streamed;
    }

    /** Returns the equivalent mode of stream consumers, or null for SHARED. */
    public @Nullable StreamMode streamed() {
        return streamed;
    }
}
