package io.raftmq.store.raft;

import com.lmax.disruptor.Place;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Has a follower replay on the beat. JRaft tells a follower's state machine what is committed just before it answers the leader,
 * and both go through the same loop: the answer, which a sender waits for, would stand behind a replay that nobody waits for. On
 * the beat it comes after the answer, and entries that came meanwhile are replayed together, with one write of the state. All
 * groups have the same beat, so it wakes a loop once. Only the beginning is put off; the ring keeps the order of its events.
 */
final class FollowersPace implements Place {
    /** What a follower's state lags by at most for this, and the beginning of its leadership too. */
    static final long BEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Place steps;
    private final EventExecutor home;
    private final BooleanSupplier follows;

    /** @param follows whether the replica follows a leader at the moment, and makes its steps at home */
    FollowersPace(Place steps, EventExecutor home, BooleanSupplier follows) {
        this.steps = steps;
        this.home = home;
        this.follows = follows;
    }

    @Override
    public boolean isHere() {
        return steps.isHere();
    }

    /** What the loop itself asks for goes on at once: it is in the middle of a replay. */
    @Override
    public void execute(Runnable task) {
        if (home.inEventLoop() || home.isShuttingDown() || !follows.getAsBoolean()) {
            steps.execute(task);
            return;
        }
        try {
            home.execute(() -> onTheBeat(task));
        } catch (RejectedExecutionException ended) {
            steps.execute(task);
        }
    }

    private void onTheBeat(Runnable task) {
        if (home.isShuttingDown()) {
            steps.execute(task);
            return;
        }
        long wait = BEAT_NANOS - Math.floorMod(home.ticker().nanoTime(), BEAT_NANOS);
        // By a listener, which is also told when a loop that ends cancels its timers.
        var unused = home.schedule(() -> {}, wait, TimeUnit.NANOSECONDS).addListener(over -> steps.execute(task));
    }
}
