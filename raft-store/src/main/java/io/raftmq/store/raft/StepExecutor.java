package io.raftmq.store.raft;

import com.lmax.disruptor.Place;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Where a group's steps run. At home, on the loop of whoever owns what its listener owns: there an entry goes from step to
 * step without waking a thread, and no step may wait. Aside, on threads that may: while the group replays what its log held at the
 * start or entries that were evicted from memory, while it takes in a state that it fetched, while its listener has to wait, and around a
 * {@linkplain SlowVotes slow vote}. A group without a home is always aside: its listener may wait, too.
 */
final class StepExecutor implements Place {
    private static final ThreadLocal<@Nullable StepExecutor> CURRENT = new ThreadLocal<>();

    private final @Nullable EventExecutor home;
    private final Executor aside;
    private final BooleanSupplier votesSlowly;
    private volatile boolean replaying = true;
    private volatile boolean fetching;
    private volatile boolean heldBack;
    private volatile long evictedIndex;
    private volatile long appliedIndex;

    StepExecutor(@Nullable EventExecutor home, Executor aside, BooleanSupplier votesSlowly) {
        this.votesSlowly = votesSlowly;
        this.home = home;
        this.aside = aside;
    }

    /** Has {@code task} run behind the step that the calling thread is making, if it is a home loop. */
    static boolean runsNext(Runnable task) {
        StepExecutor here = CURRENT.get();
        return here != null && here.runAtHome(task);
    }

    /** What was in the log at the start is replayed. */
    void replayed() {
        replaying = false;
    }

    /** Entries up to {@code index} leave memory before they are applied, and will be read from the disk. */
    void evicted(long index) {
        evictedIndex = index;
    }

    /** Entries up to {@code index} have been passed on to be applied. */
    void applied(long index) {
        appliedIndex = index;
    }

    /** A state is being fetched, and will be taken in. */
    void fetching() {
        fetching = true;
    }

    /** The fetched state was taken in, or there will be none. */
    void fetched() {
        fetching = false;
    }

    /** The listener has to wait, or no longer. */
    void holdBack(boolean on) {
        heldBack = on;
    }

    /** False on the home loop. */
    boolean mayWait() {
        return !isOnHomeLoop();
    }

    @Override
    public boolean isHere() {
        return isAside() != isOnHomeLoop();
    }

    @Override
    public void execute(Runnable task) {
        if (isAside() || !runAtHome(task)) {
            aside.execute(task);
        }
    }

    /** False if there is no loop or it has ended: a group's last steps are made aside. */
    private boolean runAtHome(Runnable task) {
        if (home == null) {
            return false;
        }
        try {
            home.execute(() -> atHome(task));
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /** Whether steps that are asked for now run aside. */
    private boolean isAside() {
        return home == null
                || replaying
                || fetching
                || heldBack
                || votesSlowly.getAsBoolean()
                || appliedIndex < evictedIndex
                || home.isShuttingDown();
    }

    private boolean isOnHomeLoop() {
        return home != null && home.inEventLoop();
    }

    private void atHome(Runnable task) {
        if (votesSlowly.getAsBoolean() && movedAside(task)) {
            return; // the vote began while the task was queued
        }
        CURRENT.set(this);
        try {
            task.run();
        } finally {
            CURRENT.set(null); // to remove it calls into the JVM, for each step
        }
    }

    private boolean movedAside(Runnable task) {
        try {
            aside.execute(task);
            return true;
        } catch (RejectedExecutionException stopping) {
            return false;
        }
    }
}
