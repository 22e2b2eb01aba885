package io.raftmq.simulation.hooks;

import com.sun.management.OperatingSystemMXBean;
import io.raftmq.simulation.scheduler.Jdk;
import io.raftmq.simulation.scheduler.Replaces;
import io.raftmq.simulation.scheduler.Scheduler;
import java.lang.management.RuntimeMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** This process's identity, load and shutdown hooks, and waits for child processes. */
public final class Processes {
    private static final long HOOK_MILLIS = 60_000;
    private static final List<Thread> SHUTDOWN_HOOKS = new ArrayList<>();

    private Processes() {}

    /** RocketMQ's clients derive their ids from this name. */
    @Replaces("java/lang/management/RuntimeMXBean")
    public static String getName(RuntimeMXBean runtime) {
        return "1@localhost";
    }

    /** Computing takes no virtual time, so the processors are idle. */
    @Replaces("com/sun/management/OperatingSystemMXBean")
    public static double getCpuLoad(OperatingSystemMXBean system) {
        return 0;
    }

    /** The clock stands still while a child runs. The child cannot reach simulated sockets. */
    @Replaces("java/lang/Process")
    public static int waitFor(Process child) {
        waitFor(child, Long.MAX_VALUE, TimeUnit.NANOSECONDS);
        return child.exitValue();
    }

    @Replaces("java/lang/Process")
    public static boolean waitFor(Process child, long timeout, TimeUnit unit) {
        long began = System.nanoTime();
        while (child.isAlive() && System.nanoTime() - began < unit.toNanos(timeout)) {
            Jdk.park(false, 5_000_000);
        }
        return !child.isAlive();
    }

    @Replaces("java/lang/Process")
    public static boolean waitFor(Process child, Duration timeout) {
        return waitFor(child, TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    }

    @Replaces("java/lang/Runtime")
    public static void addShutdownHook(Runtime runtime, Thread hook) {
        if (Scheduler.current() == null) {
            runtime.addShutdownHook(hook);
        } else {
            SHUTDOWN_HOOKS.add(hook);
        }
    }

    @Replaces("java/lang/Runtime")
    public static boolean removeShutdownHook(Runtime runtime, Thread hook) {
        return Scheduler.current() == null ? runtime.removeShutdownHook(hook) : SHUTDOWN_HOOKS.remove(hook);
    }

    /** These hooks wait for simulated threads, so they must run before the simulation stops. */
    public static void runShutdownHooks() throws InterruptedException {
        List<Thread> hooks = List.copyOf(SHUTDOWN_HOOKS);
        SHUTDOWN_HOOKS.clear();
        hooks.forEach(Thread::start);
        for (Thread hook : hooks) {
            hook.join(HOOK_MILLIS);
        }
    }
}
