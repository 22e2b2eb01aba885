package io.raftmq.broker.partition.query;

import io.raftmq.broker.partition.model.held.HeldAccess;
import io.raftmq.broker.partition.model.held.HeldRun;
import io.raftmq.broker.partition.model.timer.DueTimer;
import io.raftmq.broker.partition.state.HeldTables;
import java.util.ArrayList;
import java.util.List;

/** Lists timed messages one by one. */
final class TimerList {
    /** Bounds the time that one page takes on the partition's loop. */
    private static final int MAX_SKIPPED_RUNS = 10_000;

    private final HeldTables tables;

    TimerList(HeldTables tables) {
        this.tables = tables;
    }

    TimerPage from(long dueMs, long heldId, int max, HeldAccess access) {
        int[] skipped = {0};
        DueTimer[] next = {null};
        List<PendingTimer> timers = new ArrayList<>();
        // The message to begin with may be within a run that began before it.
        HeldRun within = tables.runOf(heldId);
        long firstOfRun = within != null && within.dueMs() == dueMs ? within.first() : heldId;
        tables.scan(dueMs, firstOfRun, timer -> {
            HeldRun run = tables.runOf(timer.first());
            if (run != null && !access.coversTimer(run.owner())) {
                if (++skipped[0] > MAX_SKIPPED_RUNS) {
                    next[0] = timer;
                }
                return next[0] == null;
            }
            long heldMs = run == null ? 0 : run.heldMs();
            for (long id = timer.first(); id < timer.first() + timer.count() && timers.size() < max; id++) {
                if (timer.dueMs() > dueMs || id >= heldId) {
                    timers.add(new PendingTimer(id, timer.dueMs(), heldMs));
                }
            }
            return timers.size() < max;
        });
        return new TimerPage(timers, next[0]);
    }
}
