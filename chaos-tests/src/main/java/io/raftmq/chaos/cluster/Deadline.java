package io.raftmq.chaos.cluster;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for a condition of the world outside, which tells nobody when it becomes true. */
public final class Deadline {
    private static final long SHORTEST_PAUSE_NANOS = 20_000_000;
    private static final long LONGEST_PAUSE_NANOS = 200_000_000;

    /** A costly condition, such as a request, is polled less often, since it takes the CPU from what is awaited. */
    private static final int PAUSE_PER_POLL_TIME = 100;

    private Deadline() {}

    /**
     * Returns when the condition holds.
     *
     * @param orElse what to say when it does not in time
     * @throws ClusterException when it does not in time, or the thread is interrupted
     */
    public static void await(Duration limit, BooleanSupplier condition, Supplier<String> orElse) {
        long end = System.nanoTime() + limit.toNanos();
        for (long polled = System.nanoTime(); !condition.getAsBoolean(); polled = System.nanoTime()) {
            if (System.nanoTime() - end > 0) {
                throw new ClusterException("timed out after " + limit.toMillis() + " ms waiting for: " + orElse.get());
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new ClusterException("interrupted while waiting: " + orElse.get());
            }
            long pause = PAUSE_PER_POLL_TIME * (System.nanoTime() - polled);
            LockSupport.parkNanos(Math.max(SHORTEST_PAUSE_NANOS, Math.min(pause, LONGEST_PAUSE_NANOS)));
        }
    }
}
