package io.raftmq.client.routing;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Spaces one client's retries while it waits for leaders. When a node with thousands of partitions fails, each of them retries; at
 * the usual backoff that would take a core, and flood the nodes that are holding the elections. Thread-safe.
 */
final class RetryPace {
    private static final long APART_NANOS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final long MOST_NANOS = TimeUnit.SECONDS.toNanos(2);

    private long lastSlotNanos;

    RetryPace(long nowNanos) {
        lastSlotNanos = nowNanos;
    }

    /** Reserves a slot for one retry, and returns the time until it: at least {@code backoff}. */
    synchronized Duration reserve(Duration backoff, long nowNanos) {
        long waitNanos = Math.min(MOST_NANOS, Math.max(0, lastSlotNanos - nowNanos) + APART_NANOS);
        lastSlotNanos = nowNanos + waitNanos;
        return waitNanos > backoff.toNanos() ? Duration.ofNanos(waitNanos) : backoff;
    }
}
