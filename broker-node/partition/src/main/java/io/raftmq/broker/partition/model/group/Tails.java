package io.raftmq.broker.partition.model.group;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The tails of a group's lanes: parked runs in the {@link SpilledTable}, of any number, with an index by lane. Between changes a lane
 * with a tail also has a front, resident or spilled, and the whole front precedes the tail.
 */
public final class Tails {
    private static final int MAX_CACHED = 1_024;

    private final SpilledTable spilled;
    private final LaneFilter filter;
    private final Map<Long, Tail> cached = new HashMap<>();

    Tails(SpilledTable spilled) {
        this.spilled = spilled;
        filter = new LaneFilter(() -> spilled.store().lanesWithTail(spilled.id()));
    }

    /** Null if the lane has none. */
    @Nullable
    Tail of(long lane) {
        if (lane == 0 || !filter.mayContain(lane, spilled.counts().tails())) {
            return null;
        }
        Tail tail = cached.get(lane);
        if (tail == null) {
            tail = spilled.store().tail(spilled.id(), lane);
            cache(lane, tail);
        }
        return tail;
    }

    /** The tail of the run's lane, if it begins at or before the run. */
    public @Nullable Tail covering(Run run) {
        Tail tail = of(run.lane());
        return tail != null && tail.first() <= run.first() ? tail : null;
    }

    /** The first runs of a lane's tail that begin below {@code to}, until they hold so many messages or more. */
    List<Run> first(long lane, long to, int messages) {
        Tail tail = of(lane);
        return tail == null ? List.of() : read(lane, tail.first(), to, messages);
    }

    /** Adds a parked run that lies behind the front of its lane. */
    void add(Run run) {
        Tail before = of(run.lane());
        put(run);
        update(run.lane(), before, (before == null ? new Tail(run.first(), 0, 0) : before).plus(run, 1));
    }

    /** Removes the {@link #first} runs, and returns them. */
    List<Run> take(long lane, long to, int messages) {
        List<Run> rows = first(lane, to, messages);
        rows.forEach(this::remove);
        if (!rows.isEmpty()) {
            removed(lane, rows);
        }
        return rows;
    }

    /** Removes the part of a stored run that lies in [from, to), and returns it. */
    Run cut(Run row, long from, long to) {
        remove(row);
        if (row.first() < from) {
            put(row.part(row.first(), from));
        }
        if (row.end() > to) {
            put(row.part(to, row.end()));
        }
        Run part = row.part(from, to);
        removed(row.lane(), List.of(part));
        return part;
    }

    /** Counts the messages of tails in [from, to) as outliving retention. */
    void keep(long from, long to) {
        if (spilled.counts().tails() == 0) {
            return;
        }
        for (Run row : spilled.overlapping(from, to, Integer.MAX_VALUE)) {
            Tail tail = covering(row);
            if (tail != null) {
                update(row.lane(), tail, tail.keeping(row.part(from, to)));
            }
        }
    }

    /** These consecutive runs have left the tail. */
    private void removed(long lane, List<Run> runs) {
        Tail before = Objects.requireNonNull(of(lane));
        Tail after = before;
        for (Run run : runs) {
            after = after.plus(run, -1);
        }
        if (runs.get(0).first() > before.first()) {
            update(lane, before, after);
        } else {
            List<Run> next = read(lane, runs.get(runs.size() - 1).end(), Long.MAX_VALUE, 1);
            update(
                    lane,
                    before,
                    next.isEmpty() ? null : after.startingAt(next.get(0).first()));
        }
    }

    private List<Run> read(long lane, long from, long to, int messages) {
        List<Run> rows = new ArrayList<>();
        long[] found = {0};
        spilled.store().tailRuns(spilled.id(), lane, from, to, row -> {
            rows.add(row);
            found[0] += row.count();
            return found[0] < messages;
        });
        return rows;
    }

    private void put(Run run) {
        spilled.putRows(run).forEach(row -> spilled.store().putTailRun(spilled.id(), row));
    }

    private void remove(Run row) {
        spilled.removeRow(row);
        spilled.store().removeTailRun(spilled.id(), row);
    }

    private void update(long lane, @Nullable Tail before, @Nullable Tail after) {
        if (!Objects.equals(before, after)) {
            spilled.store().setTail(spilled.id(), lane, after);
            spilled.count(spilled.counts().plus(before, -1).plus(after, 1));
            filter.set(lane, after != null);
            cache(lane, after);
        }
    }

    private void cache(long lane, @Nullable Tail tail) {
        cached.remove(lane);
        if (tail != null && cached.size() < MAX_CACHED) {
            cached.put(lane, tail);
        }
    }
}
