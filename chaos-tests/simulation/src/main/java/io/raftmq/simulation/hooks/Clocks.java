package io.raftmq.simulation.hooks;

import io.raftmq.simulation.scheduler.Replaces;
import io.raftmq.simulation.scheduler.Scheduler;
import io.raftmq.simulation.scheduler.Task;

/** The monotonic clock, and each host's wall clock. */
public final class Clocks {
    private static final long HOUR_MILLIS = 3_600_000;

    /** The wall clock at the start. It is close to the real time, which directories and existing files carry. */
    public static final long EPOCH_MILLIS =
            Long.getLong("simulation.epoch", System.currentTimeMillis() / HOUR_MILLIS * HOUR_MILLIS + HOUR_MILLIS);

    private Clocks() {}

    @Replaces("java/lang/System")
    public static long nanoTime() {
        Task task = Scheduler.current();
        return task == null ? System.nanoTime() : Scheduler.readClock(task);
    }

    @Replaces("java/lang/System")
    public static long currentTimeMillis() {
        return wallNanos() / 1_000_000;
    }

    /** The source of {@code Instant.now}. */
    @Replaces("jdk/internal/misc/VM")
    public static long getNanoTimeAdjustment(long offsetSeconds) {
        return wallNanos() - offsetSeconds * 1_000_000_000;
    }

    private static long wallNanos() {
        Task task = Scheduler.current();
        if (task == null) {
            return System.currentTimeMillis() * 1_000_000;
        }
        return EPOCH_MILLIS * 1_000_000 + Scheduler.readClock(task) - Scheduler.ORIGIN + task.machine.clockOffsetNanos;
    }
}
