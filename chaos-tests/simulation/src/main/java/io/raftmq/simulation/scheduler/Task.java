package io.raftmq.simulation.scheduler;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A simulated thread. Fields that are not volatile are used only by the thread that has the turn. */
public final class Task {
    enum State {
        READY,
        WAITING,
        /** Ready, but held back by a fault of its host. */
        DELAYED
    }

    public final Thread thread;
    public final int id;
    public final WaitQueue joiners = new WaitQueue();
    public Machine machine;

    /** The monitors that the thread has entered, innermost last. */
    public final List<Object> monitors = new ArrayList<>();

    /** The one of them that it has released in {@code Object.wait}. */
    public @Nullable Object released;

    /** Set inside {@code Thread.join}, which holds this thread's real monitor. */
    public @Nullable Thread joining;

    State state = State.READY;
    long deadline = Scheduler.FOREVER;
    boolean parked;
    boolean permit;

    /** The interrupt status while the thread waits for its turn. The real one would end every real wait at once. */
    boolean interrupted;

    /** Whether the watchdog took the turn from this thread. */
    volatile boolean evicted;

    private volatile boolean turn;

    Task(Thread thread, int id, Machine machine) {
        this.thread = thread;
        this.id = id;
        this.machine = machine;
    }

    public boolean holds(Object monitor) {
        for (int i = 0; i < monitors.size(); i++) {
            if (monitors.get(i) == monitor) {
                return monitor != released;
            }
        }
        return false;
    }

    public boolean hasPendingInterrupt() {
        return interrupted;
    }

    public Thread.State threadState() {
        if (state != State.WAITING) {
            return Thread.State.RUNNABLE;
        }
        return deadline == Scheduler.FOREVER ? Thread.State.WAITING : Thread.State.TIMED_WAITING;
    }

    void giveTurn() {
        Thread monitor = joining;
        if (monitor != null) {
            // Otherwise the joiner could go on while it holds the monitor, and wait for this thread's exit.
            synchronized (monitor) {
                turn = true;
                monitor.notifyAll();
            }
            return;
        }
        turn = true;
        if (thread != Thread.currentThread()) {
            Jdk.unpark(thread);
        }
    }

    void awaitTurn() {
        while (!turn) {
            if (joining == null) {
                Jdk.park(false, 0);
            } else {
                Jdk.waitOn(joining);
            }
        }
        turn = false;
    }
}
