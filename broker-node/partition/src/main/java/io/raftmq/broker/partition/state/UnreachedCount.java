package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.StateKeys;
import io.raftmq.store.StateReader;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Counts the messages that a group has not reached: those from its main cursor on, corrected by the priority index where a priority's
 * cursor differs. That can be millions of rows, so it works in steps. The rows change only by trims.
 */
public final class UnreachedCount {
    private final PartitionState state;
    private final Deque<Correction> corrections = new ArrayDeque<>();
    private long count;
    private long rowsLeft;

    /** The messages of a priority in [from, to) are to be added or subtracted. */
    private record Correction(int priority, long from, long to, int sign) {}

    UnreachedCount(PartitionState state, long fromMainCursor) {
        this.state = state;
        count = fromMainCursor;
    }

    void correct(int priority, long from, long to, int sign) {
        if (from < to) {
            corrections.push(new Correction(priority, from, to, sign));
        }
    }

    /** Whether a trim has deleted rows that were still to be read. */
    public boolean isOutdated() {
        return corrections.stream().anyMatch(each -> each.from() < state.head.logStart());
    }

    /** Reads about so many rows, and returns whether the count is complete. */
    public boolean step(long rows) {
        rowsLeft = rows;
        while (rowsLeft > 0 && !corrections.isEmpty()) {
            read(corrections.pop());
        }
        return corrections.isEmpty();
    }

    /** Reads whatever is left. */
    public long finish() {
        step(Long.MAX_VALUE);
        return count;
    }

    private void read(Correction range) {
        int priority = range.priority();
        StateReader.Visitor add = (key, value) -> {
            long first = StateKeys.firstOfPriority(key);
            if (first > range.from() && --rowsLeft <= 0) {
                correct(priority, first, range.to(), range.sign());
                return false;
            }
            count += range.sign()
                    * Math.max(
                            0,
                            Math.min(range.to(), first + PriorityIndex.count(value)) - Math.max(range.from(), first));
            return true;
        };
        state.overlay.floor(StateKeys.priority(priority, 0), StateKeys.priority(priority, range.from()), add);
        state.overlay.scan(
                StateKeys.priority(priority, range.from() + 1), StateKeys.priority(priority, range.to()), add);
    }
}
