package io.raftmq.broker.partition.model.group;

import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A cache of the spilled runs that are due next. It is filled on demand, and replay never reads it. */
final class RetryWindow {
    /** Half of it is more than a receive or a sweep takes. */
    static final int MAX_RUNS = 2_048;

    private final TreeSet<Run> runs = new TreeSet<>(OutstandingTable.BY_DEADLINE);

    /** Every spilled run up to this one is in the window; null before the first read. Reading goes on behind it. */
    private @Nullable Run horizon;

    /** Whether the window holds all spilled runs. */
    private boolean complete;

    int size() {
        return runs.size();
    }

    void added(Run run) {
        if (complete || (horizon != null && OutstandingTable.BY_DEADLINE.compare(run, horizon) <= 0)) {
            runs.add(run);
            if (runs.size() > MAX_RUNS) {
                runs.pollLast();
                horizon = runs.last();
                complete = false;
            }
        }
    }

    void removed(Run run) {
        runs.remove(run);
    }

    /** The earliest runs: all of them, or at least half of {@link #MAX_RUNS}. */
    NavigableSet<Run> earliest(SpillStore store, SpillId id) {
        if (!complete && runs.size() < MAX_RUNS / 2) {
            store.runsByDeadline(id, horizon, run -> {
                runs.add(run);
                horizon = run;
                return runs.size() < MAX_RUNS;
            });
            complete = runs.size() < MAX_RUNS;
        }
        return runs;
    }
}
