package io.raftmq.broker.replica.runtime;

import java.util.concurrent.TimeUnit;

/** How fast messages come to a partition, seen from its end moving on. Owned by the partition's loop. */
final class Inflow {
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    private long sinceNanos;
    private long sinceOffset;
    private double perSecond;

    Inflow(long nowNanos, long endOffset) {
        sinceNanos = nowNanos;
        sinceOffset = endOffset;
    }

    /** Messages a second in the last whole window, or since it was last asked if that is longer ago. */
    double perSecond(long nowNanos, long endOffset) {
        long elapsed = nowNanos - sinceNanos;
        if (elapsed >= WINDOW_NANOS) {
            perSecond = (endOffset - sinceOffset) * 1e9 / elapsed;
            sinceNanos = nowNanos;
            sinceOffset = endOffset;
        }
        return perSecond;
    }
}
