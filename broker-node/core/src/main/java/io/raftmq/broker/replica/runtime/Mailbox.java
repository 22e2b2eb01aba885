package io.raftmq.broker.replica.runtime;

import io.netty.util.concurrent.EventExecutor;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * One partition's tasks, run in order on its loop, a round at a time. What waited together is done together: only after a
 * round does the partition propose, so that small sends share an entry. It is unbounded itself; whoever submits is bounded
 * at the door ({@link Admission}, {@link CommitGate}).
 */
final class Mailbox {
    /** Tasks of one round; the partitions on one loop take turns, and its sockets have theirs. */
    private static final int ROUND = 512;

    private static final long ROUND_NANOS = 2_000_000;

    private final EventExecutor loop;
    private final LongSupplier nanos;
    private final Runnable beforeRound;
    private final Runnable afterRound;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    /** True while a round is scheduled or runs; a closed mailbox, or one that is held, holds it, so that nothing runs. */
    private final AtomicBoolean busy = new AtomicBoolean(true);

    private boolean held;

    /**
     * A closed mailbox; tasks wait until {@link #open}.
     *
     * @param nanos a clock that only goes forward
     * @param beforeRound run before the tasks of each round; it may hold the mailbox
     * @param afterRound run behind the tasks of each round
     */
    Mailbox(EventExecutor loop, LongSupplier nanos, Runnable beforeRound, Runnable afterRound) {
        this.loop = loop;
        this.nanos = nanos;
        this.beforeRound = beforeRound;
        this.afterRound = afterRound;
    }

    /** Lets tasks run, {@code first} before any other. */
    void open(Runnable first) {
        loop.execute(() -> {
            held = false;
            first.run();
            round();
        });
    }

    /** Lets no task run until {@code done}, and {@code next} before any other. Only for a task that is running. */
    void holdUntil(CompletableFuture<?> done, Runnable next) {
        held = true;
        done.whenComplete((result, failure) -> open(next));
    }

    /** Lets no task run until {@link #open}. Only within a round. */
    void hold() {
        held = true;
    }

    void submit(Runnable task) {
        tasks.add(task);
        schedule();
    }

    private void schedule() {
        if (busy.compareAndSet(false, true)) {
            loop.execute(this::round);
        }
    }

    private void round() {
        try {
            if (!held) {
                beforeRound.run();
            }
            runTasks();
            if (!held) {
                afterRound.run();
            }
        } finally {
            if (!held) {
                busy.set(false);
                if (!tasks.isEmpty()) {
                    schedule();
                }
            }
        }
    }

    private void runTasks() {
        long end = nanos.getAsLong() + ROUND_NANOS;
        for (int i = 0; i < ROUND && !held; i++) {
            Runnable task = tasks.poll();
            if (task == null) {
                return;
            }
            task.run();
            if (nanos.getAsLong() - end >= 0) {
                return;
            }
        }
    }
}
