package io.raftmq.store.transport.liveness;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Whether clients use a replica's group. It decides only the order of work. Thread-safe. */
public final class Activity {
    /** Longer than an overloaded node with thousands of replicas takes to suspect a frozen peer. */
    private static final long BUSY_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final LongSupplier clock;
    private volatile long usedNanos;

    /** @param clock monotonic, ns */
    Activity(LongSupplier clock) {
        this.clock = clock;
        this.usedNanos = clock.getAsLong() - BUSY_NANOS;
    }

    /** Notes a use, and returns whether the group was idle until now. */
    public boolean use() {
        long now = clock.getAsLong();
        boolean wasIdle = now - usedNanos >= BUSY_NANOS;
        usedNanos = now;
        return wasIdle;
    }

    public boolean isBusy() {
        return idleNanos(clock.getAsLong()) < BUSY_NANOS;
    }

    /** The time since the last use; the same for all idle groups. */
    long idleNanos(long nowNanos) {
        return Math.min(BUSY_NANOS, nowNanos - usedNanos);
    }
}
