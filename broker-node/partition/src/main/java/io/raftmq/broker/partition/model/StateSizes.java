package io.raftmq.broker.partition.model;

/** Estimated bytes on disk of the parts of a partition that grow with traffic, and that deleting messages does not free. */
public record StateSizes(long dedupeKeys, long claims, long timers) {
    public static final StateSizes NONE = new StateSizes(0, 0, 0);

    /** What a dedupe key or a claim counts as. */
    public static final int KEY_BYTES = 64;

    /** What a pending timer counts as, besides its message. */
    public static final int TIMER_BYTES = 128;
}
