package io.raftmq.store.transport;

import java.util.concurrent.TimeUnit;

/**
 * Spaces the retries of all groups toward one peer. While a node is down or still starting its replicas, every group that it
 * belongs to fails again and again; at a fixed interval, thousands of them would take more CPU than the node's work. Thread-safe.
 */
final class RetryPace {
    private static final long APART_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    /** JRaft retries after its heartbeat interval at the latest. Later slots would go unused, and pile up while the peer is down. */
    private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(30);

    private long lastSlotNanos;

    RetryPace(long nowNanos) {
        lastSlotNanos = nowNanos;
    }

    /** Reserves a slot for one retry, and returns the milliseconds until it: at least {@code leastMillis}. */
    synchronized long reserve(long leastMillis, long nowNanos) {
        long waitNanos = Math.min(LONGEST_NANOS, Math.max(0, lastSlotNanos - nowNanos) + APART_NANOS);
        lastSlotNanos = nowNanos + waitNanos;
        return Math.max(leastMillis, TimeUnit.NANOSECONDS.toMillis(waitNanos));
    }
}
