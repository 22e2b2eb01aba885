package io.raftmq.simulation.hooks;

import io.raftmq.simulation.scheduler.Jdk;
import io.raftmq.simulation.scheduler.Machine;
import io.raftmq.simulation.scheduler.Replaces;
import io.raftmq.simulation.scheduler.Scheduler;
import io.raftmq.simulation.scheduler.Task;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Starts, exits, interrupts and waits of threads. */
public final class Threads {
    private static final String THREAD = "java/lang/Thread";
    private static final String UNSAFE = "jdk/internal/misc/Unsafe";

    /** These wait for the garbage collector or another process, and stay outside the simulation. */
    private static final Pattern REAL =
            Pattern.compile("Cleaner-|ObjectCleaner|weak-ref-cleaner|process reaper|surefire-");

    /** Static pools. They serve all nodes of the JVM, whichever happened to start them. */
    private static final Pattern SHARED = Pattern.compile("raft-(closure|overflow|callbacks|ring)|Append-Entries|JRaft"
            + "|ForkJoinPool|CompletableFuture|globalEventExecutor|grpc-(default|timer|shared)|Keep-Alive");

    private Threads() {}

    public static void beforeStart(Thread thread) {
        Task parent = Scheduler.current();
        if (parent != null && !REAL.matcher(thread.getName()).lookingAt()) {
            Scheduler.spawn(thread, SHARED.matcher(thread.getName()).lookingAt() ? Machine.SHARED : parent.machine);
        }
    }

    public static void beforeRun() {
        Scheduler.current();
    }

    public static void afterExit() {
        Task task = Scheduler.current();
        if (task != null) {
            Scheduler.exit(task);
        }
    }

    public static void afterInterrupt(Thread thread) {
        Task target = Scheduler.taskOf(thread);
        if (target != null && thread != Thread.currentThread() && Scheduler.current() != null) {
            Scheduler.interrupt(target);
        }
    }

    public static boolean hasPendingInterrupt(Thread thread) {
        Task task = thread == Thread.currentThread() ? null : Scheduler.taskOf(thread);
        return task != null && task.hasPendingInterrupt();
    }

    /** Replaces the wait in {@code Thread.join}. */
    public static void awaitExit(Thread thread, long millis) throws InterruptedException {
        Task task = Scheduler.current();
        Task target = Scheduler.taskOf(thread);
        if (task == null || target == null) {
            thread.wait(millis);
            return;
        }
        checkInterrupt();
        task.joining = thread;
        target.joiners.await(task, millis == 0 ? Scheduler.FOREVER : Scheduler.afterMillis(millis));
        task.joining = null;
        checkInterrupt();
    }

    @Replaces(THREAD)
    public static void sleep(long millis) throws InterruptedException {
        sleep(millis, 0);
    }

    @Replaces(THREAD)
    public static void sleep(long millis, int nanos) throws InterruptedException {
        Task task = Scheduler.current();
        if (task == null || millis < 0) {
            Thread.sleep(millis, nanos);
            return;
        }
        checkInterrupt();
        Scheduler.block(task, deadline(millis, nanos));
        checkInterrupt();
    }

    @Replaces(THREAD)
    public static void sleep(Duration duration) throws InterruptedException {
        if (!duration.isNegative()) {
            sleep(TimeUnit.MILLISECONDS.convert(duration), duration.toNanosPart() % 1_000_000);
        }
    }

    @Replaces(THREAD)
    public static void yield() {
        Task task = Scheduler.current();
        if (task == null) {
            Thread.yield();
        } else {
            Scheduler.block(task, Scheduler.now());
        }
    }

    /** The JDK's own spins are bounded, and need no switch. */
    @Replaces(value = THREAD, in = "io/")
    public static void onSpinWait() {
        Threads.yield();
    }

    @Replaces(UNSAFE)
    public static void park(Object unsafe, boolean absolute, long time) {
        Task task = Scheduler.current();
        if (task == null) {
            Jdk.park(absolute, time);
        } else if (absolute) {
            Scheduler.park(task, Scheduler.afterMillis(time - Clocks.currentTimeMillis()));
        } else {
            Scheduler.park(task, time == 0 ? Scheduler.FOREVER : Scheduler.after(time));
        }
    }

    @Replaces(UNSAFE)
    public static void unpark(Object unsafe, Object thread) {
        Task target = Scheduler.taskOf((Thread) thread);
        if (target == null) {
            Jdk.unpark(thread);
        } else {
            Scheduler.unpark(target);
        }
    }

    /** The id is part of a thread's random numbers, and real ids depend on when the JVM starts its own threads. */
    @Replaces(value = THREAD, in = "java/util/concurrent/ThreadLocalRandom")
    public static long threadId(Thread thread) {
        Task task = Scheduler.current();
        return task == null ? thread.threadId() : task.id;
    }

    @Replaces(THREAD)
    public static Thread.State getState(Thread thread) {
        Task task = Scheduler.taskOf(thread);
        return task == null ? thread.getState() : task.threadState();
    }

    static long deadline(long millis, int nanos) {
        long deadline = Scheduler.afterMillis(millis);
        return deadline == Scheduler.FOREVER ? deadline : deadline + nanos;
    }

    static void checkInterrupt() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }
}
