package io.raftmq.simulation.scheduler;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles real waits of the thread that has the turn.
 *
 * <p>Most of the JDK's monitors stay real, and so do the locks of class initialization. If a thread that waits for its turn holds one
 * that the running thread needs, the watchdog evicts the latter: it passes the turn on for it. The run is then still valid, but may not
 * replay exactly. Any other endless wait ends the JVM.
 */
public final class Watchdog implements Runnable {
    private static final long TICK_MILLIS = 50;
    private static final long INITIALIZATION_TICKS = 2_000 / TICK_MILLIS;
    private static final long STUCK_TICKS = 120_000 / TICK_MILLIS;
    private static final long STUCK_CPU_NANOS = 120_000_000_000L;

    /** Evicted while they waited for a monitor. */
    private static final List<Task> BLOCKED = new ArrayList<>();

    private long lastNow;
    private @Nullable Task lastTask;
    private long lastCpu;
    private long idleTicks;
    private long busyNanos;

    private Watchdog() {}

    public static void start() {
        Watchdog watchdog = new Watchdog();
        // Loading these classes later would change the identity hash codes that simulated threads get.
        ManagementFactory.getThreadMXBean().getThreadInfo(Thread.currentThread().threadId(), 1);
        var unused = isInitializing(Thread.currentThread());
        Thread thread = new Thread(watchdog, "simulation-watchdog");
        thread.setDaemon(true);
        thread.start();
    }

    /** Whether an evicted thread has acquired its monitor and has yet to rejoin. The clock waits for it. */
    static boolean evictedThreadRuns() {
        for (int i = BLOCKED.size() - 1; i >= 0; i--) {
            if (!BLOCKED.get(i).evicted) {
                BLOCKED.remove(i);
                return true;
            }
            if (!waitsForSimulatedThread(BLOCKED.get(i))) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void run() {
        while (idleTicks < STUCK_TICKS && busyNanos < STUCK_CPU_NANOS) {
            Jdk.park(false, TICK_MILLIS * 1_000_000);
            long now = Scheduler.now();
            Task task = Scheduler.running();
            measure(now, task);
            if (task == null || idleTicks == 0) {
                continue;
            }
            if (waitsForSimulatedThread(task) && Scheduler.now() == now) {
                BLOCKED.add(task);
                evict(task);
            } else if (idleTicks == INITIALIZATION_TICKS && waitsForInitialization(task) && Scheduler.now() == now) {
                evict(task);
            }
        }
        reportAndHalt();
    }

    /** A thread that computes is judged by its CPU time, since a busy host may give it little. */
    private void measure(long now, @Nullable Task task) {
        long cpu = task == null ? 0 : ManagementFactory.getThreadMXBean().getThreadCpuTime(task.thread.threadId());
        boolean stalled = now == lastNow && task == lastTask && now != Scheduler.ORIGIN;
        idleTicks = stalled && cpu == lastCpu ? idleTicks + 1 : 0;
        busyNanos = stalled ? busyNanos + cpu - lastCpu : 0;
        lastNow = now;
        lastTask = task;
        lastCpu = cpu;
    }

    private static boolean waitsForSimulatedThread(Task task) {
        if (task.thread.getState() != Thread.State.BLOCKED) {
            return false;
        }
        long owner = info(task).getLockOwnerId();
        for (Task other : Scheduler.tasks()) {
            if (other.thread.threadId() == owner) {
                return other.thread.getState() != Thread.State.RUNNABLE;
            }
        }
        return false;
    }

    /** Also runs when a busy host starves the thread. It has no lambdas, since linking one draws identity hash codes. */
    private static boolean waitsForInitialization(Task task) {
        if (info(task).isInNative()) {
            return false;
        }
        for (Task other : Scheduler.tasks()) {
            if (other != task && isInitializing(other.thread)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isInitializing(Thread thread) {
        for (StackTraceElement frame : thread.getStackTrace()) {
            if (frame.getMethodName().equals("<clinit>")) {
                return true;
            }
        }
        return false;
    }

    private static ThreadInfo info(Task task) {
        return ManagementFactory.getThreadMXBean().getThreadInfo(task.thread.threadId());
    }

    private static void evict(Task task) {
        Jdk.STANDARD_ERROR.println(
                "Simulation: this run may not replay exactly, because a thread waits for a real lock.");
        print(task, 6);
        task.evicted = true;
        Scheduler.passTurnFrom(task);
    }

    private static void reportAndHalt() {
        Jdk.STANDARD_ERROR.println(
                "The simulation is stuck in a deadlock, endless loop or real wait; see docs/internals/simulation.md.");
        Task running = Scheduler.running();
        for (Task task : running == null ? Scheduler.tasks() : List.of(running)) {
            print(task, 40);
        }
        Runtime.getRuntime().halt(3);
    }

    private static void print(Task task, int frames) {
        Jdk.STANDARD_ERROR.println(task.thread.getName() + " on " + task.machine.name);
        Arrays.stream(task.thread.getStackTrace())
                .limit(frames)
                .forEach(frame -> Jdk.STANDARD_ERROR.println("    at " + frame));
    }
}
