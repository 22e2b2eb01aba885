package io.raftmq.simulation.scheduler;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets one thread run at a time. A thread keeps the turn until it waits, and then draws its successor from the seed. If no thread is
 * ready, the clock jumps to the next deadline.
 *
 * <p>The thread that has the turn owns all state of the simulation, so there are no locks. Threads outside the simulation, such as the
 * JVM's and RocksDB's own, keep real time and reach this class only through a queue.
 */
public final class Scheduler {
    public static final long FOREVER = Long.MAX_VALUE;
    public static final long SEED = Long.getLong("simulation.seed", 1);

    /** The first value of the monotonic clock. It depends on the seed because {@code new Random()} depends on it. */
    public static final long ORIGIN = TimeUnit.HOURS.toNanos(1) + Math.floorMod(SEED, 1_000_000_007);

    // Computing takes no time. Switches and clock reads take a little, so that loops that poll come to an end.
    private static final long SWITCH_NANOS = 20_000;
    private static final long CLOCK_READ_NANOS = 200;
    private static final long TIME_SLICE_NANOS = 20_000_000;

    /** Prints every switch, to find where two runs diverge. */
    private static final boolean TRACE = Boolean.getBoolean("simulation.trace");

    private static final Map<Long, Task> TASKS = new ConcurrentHashMap<>();
    private static final Queue<Runnable> FROM_OUTSIDE = new ConcurrentLinkedQueue<>();
    private static final List<Task> READY = new ArrayList<>();
    private static final HeldMonitors HELD = new HeldMonitors();
    private static final TreeSet<Task> TIMERS = new TreeSet<>(
            (a, b) -> a.deadline == b.deadline ? Integer.compare(a.id, b.id) : Long.compare(a.deadline, b.deadline));
    private static final Random RANDOM = new Random(SEED);

    /** Null while the turn passes from one thread to the next. */
    private static volatile @Nullable Task running;

    private static @Nullable Thread exiting;
    private static long now = ORIGIN;
    private static long turnBegan = ORIGIN;
    private static int lastId;
    private static long switches;
    private static long hash;

    private Scheduler() {}

    /** Starts or resumes the simulation, with the calling thread in it. */
    public static void enter() {
        running = register(Thread.currentThread(), Machine.SHARED);
    }

    /** Returns the calling thread to real time. It takes the turn with it, so all simulated threads stop. */
    public static void leave() {
        TASKS.remove(require().thread.threadId());
        running = null;
    }

    /** The calling thread's task, once it has the turn; null outside the simulation. */
    public static @Nullable Task current() {
        Task task = running;
        return task != null && task.thread == Thread.currentThread() ? task : arrive();
    }

    public static Task require() {
        Task task = current();
        if (task == null) {
            throw new IllegalStateException("This needs virtual time; see docs/internals/simulation.md.");
        }
        return task;
    }

    /** A new or evicted thread runs freely until its first call into the simulation. */
    private static @Nullable Task arrive() {
        Task task = taskOf(Thread.currentThread());
        if (task == null) {
            return null;
        }
        if (task.evicted) {
            task.evicted = false;
            FROM_OUTSIDE.add(() -> READY.add(task));
        }
        resume(task);
        return task;
    }

    public static @Nullable Task taskOf(Thread thread) {
        return TASKS.get(thread.threadId());
    }

    /** Adds a thread that is about to start. */
    public static void spawn(Thread thread, Machine machine) {
        Task task = register(thread, machine);
        task.interrupted = Jdk.clearInterrupt(thread);
        READY.add(task);
    }

    private static Task register(Thread thread, Machine machine) {
        Task task = new Task(thread, ++lastId, machine);
        TASKS.put(thread.threadId(), task);
        return task;
    }

    public static void exit(Task task) {
        TASKS.remove(task.thread.threadId());
        task.joiners.wakeAll();
        exiting = task.thread;
        passTurn();
    }

    public static long now() {
        return now;
    }

    public static long readClock(Task task) {
        if (now - turnBegan > TIME_SLICE_NANOS) {
            block(task, now);
        }
        now += CLOCK_READ_NANOS;
        return now;
    }

    public static long after(long nanos) {
        return nanos >= FOREVER / 2 ? FOREVER : now + nanos;
    }

    public static long afterMillis(long millis) {
        return after(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    public static Random random() {
        return RANDOM;
    }

    /** Lets other threads run until the deadline, a {@link #wake} or an interrupt. */
    public static void block(Task task, long deadline) {
        suspend(task, Task.State.WAITING, deadline);
        task.interrupted = Jdk.clearInterrupt(task.thread);
        passTurnFrom(task);
        resume(task);
    }

    static void wake(Task task) {
        if (task.state == Task.State.WAITING) {
            makeReady(task);
        }
    }

    public static void park(Task task, long deadline) {
        if (!task.permit) {
            task.parked = true;
            block(task, task.thread.isInterrupted() ? now : deadline);
            task.parked = false;
        }
        task.permit = false;
    }

    public static void unpark(Task task) {
        if (current() == null) {
            FROM_OUTSIDE.add(() -> permit(task));
        } else {
            permit(task);
        }
    }

    private static void permit(Task task) {
        task.permit = true;
        if (task.parked) {
            wake(task);
        }
    }

    /** Takes over the interrupt status that was just set on another thread. */
    public static void interrupt(Task task) {
        Jdk.clearInterrupt(task.thread);
        task.interrupted = true;
        wake(task);
    }

    public static void endDelays(Machine machine) {
        for (Task task : List.copyOf(TIMERS)) {
            if (task.machine == machine && task.state == Task.State.DELAYED) {
                makeReady(task);
            }
        }
    }

    /** Only a thread that gave up its turn inside a monitor can hold it against the running thread. */
    public static boolean isHeldByAnother(Object monitor) {
        return HELD.contains(monitor);
    }

    private static void suspend(Task task, Task.State state, long deadline) {
        task.state = state;
        task.deadline = deadline;
        if (deadline != FOREVER) {
            TIMERS.add(task);
        }
    }

    private static void makeReady(Task task) {
        if (task.deadline != FOREVER) {
            TIMERS.remove(task);
        }
        task.state = Task.State.READY;
        READY.add(task);
    }

    static void passTurnFrom(Task task) {
        HELD.addThoseOf(task);
        passTurn();
    }

    private static void passTurn() {
        running = null;
        now += SWITCH_NANOS;
        Task next = drawNext();
        switches++;
        hash = 31 * (31 * hash + next.id) + now;
        if (TRACE) {
            Jdk.STANDARD_ERROR.println("turn %d %s, identity hash %d"
                    .formatted(now - ORIGIN, next.thread.getName(), new Object().hashCode()));
        }
        next.giveTurn();
    }

    private static Task drawNext() {
        while (true) {
            for (Runnable event = FROM_OUTSIDE.poll(); event != null; event = FROM_OUTSIDE.poll()) {
                event.run();
            }
            while (!TIMERS.isEmpty() && TIMERS.first().deadline <= now) {
                makeReady(TIMERS.first());
            }
            if (!READY.isEmpty()) {
                Task next = READY.remove(RANDOM.nextInt(READY.size()));
                long delay = next.machine.delay(now, RANDOM);
                if (delay == 0) {
                    return next;
                }
                suspend(next, Task.State.DELAYED, now + delay);
            } else if (TIMERS.isEmpty() || Watchdog.evictedThreadRuns()) {
                Jdk.park(false, 1_000_000);
            } else {
                now = TIMERS.first().deadline;
            }
        }
    }

    private static void resume(Task task) {
        task.awaitTurn();
        if (exiting != null) {
            Jdk.awaitDeath(exiting); // or isAlive would depend on the host's speed
            exiting = null;
        }
        HELD.removeThoseOf(task);
        if (task.interrupted) {
            task.interrupted = false;
            Jdk.setInterrupt(task.thread);
        }
        turnBegan = now;
        running = task;
    }

    static @Nullable Task running() {
        return running;
    }

    static Collection<Task> tasks() {
        return TASKS.values();
    }

    /** Equal for two runs exactly if the same threads ran at the same times, up to hash collisions. */
    public static String summary() {
        return "%d ms, %d switches, %d threads, schedule %016x"
                .formatted((now - ORIGIN) / 1_000_000, switches, TASKS.size(), hash);
    }
}
