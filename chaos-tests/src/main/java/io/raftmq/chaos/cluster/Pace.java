package io.raftmq.chaos.cluster;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Slows all workloads of this JVM during a long wait, such as for a node's start. On a small machine their load would take the CPU
 * from what is awaited. Off unless the system property {@code chaos.idle.millis} is set, because it distorts measured outages.
 */
public final class Pace {
    /** The pause between a worker's operations during a long wait. */
    private static final long IDLE_NANOS = Long.getLong("chaos.idle.millis", 0) * 1_000_000;

    /** A wait begins at the full pace, since it often follows a fault. */
    private static final long GRACE_NANOS = 1_000_000_000;

    private static final long CHECK_NANOS = 100_000_000;
    private static final Queue<Long> WAITS_BEGAN = new ConcurrentLinkedQueue<>();

    private Pace() {}

    /** A wait in progress. */
    public interface Wait extends AutoCloseable {
        @Override
        void close();
    }

    public static Wait waiting() {
        Long began = System.nanoTime();
        WAITS_BEGAN.add(began);
        return () -> WAITS_BEGAN.remove(began);
    }

    /** {@link Deadline#await}, for a condition that does not depend on the amount of traffic. */
    public static void await(Duration limit, BooleanSupplier condition, Supplier<String> orElse) {
        try (Wait wait = waiting()) {
            Deadline.await(limit, condition, orElse);
        }
    }

    /** A worker's pause between two operations. */
    public static void pause(long nanos) {
        pause(nanos, 1);
    }

    /** The pause before a step that costs as much as several operations. */
    public static void pause(long nanos, int operations) {
        LockSupport.parkNanos(nanos);
        for (long paused = nanos; paused < operations * IDLE_NANOS && isLongWait(); paused += CHECK_NANOS) {
            LockSupport.parkNanos(CHECK_NANOS);
        }
    }

    private static boolean isLongWait() {
        Long began = WAITS_BEGAN.peek();
        return began != null && System.nanoTime() - began > GRACE_NANOS;
    }
}
