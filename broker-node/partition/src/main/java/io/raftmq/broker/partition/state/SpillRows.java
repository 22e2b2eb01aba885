package io.raftmq.broker.partition.state;

import static io.raftmq.broker.partition.format.layout.SpillLayout.DISCARDED;
import static io.raftmq.broker.partition.format.layout.SpillLayout.DUE;
import static io.raftmq.broker.partition.format.layout.SpillLayout.LANE;
import static io.raftmq.broker.partition.format.layout.SpillLayout.PLACE;
import static io.raftmq.broker.partition.format.layout.SpillLayout.RUN;
import static io.raftmq.broker.partition.format.layout.SpillLayout.TAIL;
import static io.raftmq.broker.partition.format.layout.SpillLayout.TAIL_RUN;

import io.raftmq.broker.partition.format.StateValues;
import io.raftmq.broker.partition.format.UnreadableEntryException;
import io.raftmq.broker.partition.format.layout.SpillLayout;
import io.raftmq.broker.partition.model.group.Kept;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.model.group.SpillCounts;
import io.raftmq.broker.partition.model.group.SpillId;
import io.raftmq.broker.partition.model.group.SpillStore;
import io.raftmq.broker.partition.model.group.Tail;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The spilled retries and tails of all groups, read and written through the state's overlay. */
public final class SpillRows implements SpillStore {
    private record Discarded(SpillId id, long from) {}

    private final StateOverlay state;

    /** Known since the last search. A leader asks every second, and a search opens a RocksDB iterator. */
    private boolean noneDiscarded;

    SpillRows(StateOverlay state) {
        this.state = state;
    }

    @Override
    public void runs(SpillId id, long from, long to, Predicate<Run> visitor) {
        overlapping(RUN, id, from, to, SpillLayout::run, Run::end, visitor);
    }

    @Override
    public void runsByDeadline(SpillId id, @Nullable Run after, Predicate<Run> visitor) {
        byte[] from = after == null ? DUE.key(id) : DUE.key(id, after.deadlineMs(), after.first() + 1);
        state.scan(from, DUE.end(id), (key, value) -> visitor.test(SpillLayout.run(key, value)));
    }

    @Override
    public void put(SpillId id, Run run) {
        byte[] value = StateValues.run(run);
        state.put(RUN.key(id, run.first()), value);
        if (!run.isParked()) {
            state.put(DUE.key(id, run.deadlineMs(), run.first()), value);
        }
    }

    @Override
    public void remove(SpillId id, Run run) {
        state.delete(RUN.key(id, run.first()));
        if (!run.isParked()) {
            state.delete(DUE.key(id, run.deadlineMs(), run.first()));
        }
    }

    @Override
    public List<Run> lane(SpillId id, long lane) {
        byte[] firsts = state.get(LANE.key(id, lane));
        if (firsts == null) {
            return List.of();
        }
        List<Run> runs = new ArrayList<>();
        for (long first : SpillLayout.offsets(firsts)) {
            byte[] value = state.get(RUN.key(id, first));
            if (value == null) {
                throw new UnreadableEntryException(
                        "a spilled lane of group " + id.group() + " lists offset " + first + ", where no run begins");
            }
            runs.add(StateValues.run(first, value));
        }
        return runs;
    }

    @Override
    public boolean hasLane(SpillId id, long lane) {
        return state.get(LANE.key(id, lane)) != null;
    }

    @Override
    public List<Long> lanes(SpillId id) {
        return lanesIn(LANE, id);
    }

    @Override
    public List<Long> lanesWithTail(SpillId id) {
        return lanesIn(TAIL, id);
    }

    private List<Long> lanesIn(SpillLayout table, SpillId id) {
        List<Long> lanes = new ArrayList<>();
        state.scan(table.key(id), table.end(id), (key, value) -> lanes.add(SpillLayout.laneOf(key)));
        return lanes;
    }

    @Override
    public void putLane(SpillId id, long lane, List<Run> runs) {
        state.put(
                LANE.key(id, lane),
                SpillLayout.offsets(runs.stream().map(Run::first).toList()));
    }

    @Override
    public void removeLane(SpillId id, long lane) {
        state.delete(LANE.key(id, lane));
    }

    @Override
    public @Nullable Tail tail(SpillId id, long lane) {
        byte[] value = state.get(TAIL.key(id, lane));
        return value == null ? null : SpillLayout.tail(value);
    }

    @Override
    public void setTail(SpillId id, long lane, @Nullable Tail tail) {
        if (tail == null) {
            state.delete(TAIL.key(id, lane));
        } else {
            state.put(TAIL.key(id, lane), SpillLayout.tail(tail));
        }
    }

    @Override
    public void tailRuns(SpillId id, long lane, long from, long to, Predicate<Run> visitor) {
        state.scan(
                TAIL_RUN.key(id, lane, from),
                TAIL_RUN.key(id, lane, to),
                (key, value) -> visitor.test(SpillLayout.run(key, value)));
    }

    @Override
    public void putTailRun(SpillId id, Run run) {
        state.put(TAIL_RUN.key(id, run.lane(), run.first()), StateValues.run(run));
    }

    @Override
    public void removeTailRun(SpillId id, Run run) {
        state.delete(TAIL_RUN.key(id, run.lane(), run.first()));
    }

    @Override
    public List<Kept> places(SpillId id, long from, long to) {
        List<Kept> places = new ArrayList<>();
        overlapping(PLACE, id, Math.max(0, from), to, SpillLayout::place, Kept::end, places::add);
        return places;
    }

    @Override
    public void put(SpillId id, Kept place) {
        state.put(PLACE.key(id, place.first()), SpillLayout.place(place));
    }

    @Override
    public void remove(SpillId id, Kept place) {
        state.delete(PLACE.key(id, place.first()));
    }

    @Override
    public void putCounts(SpillId id, SpillCounts counts) {
        state.put(SpillLayout.countsKey(id.group()), SpillLayout.counts(id.generation(), counts));
    }

    @Override
    public void discard(SpillId id, boolean hasPlaces) {
        for (SpillLayout table : List.of(RUN, DUE, LANE, TAIL, TAIL_RUN)) {
            state.abandon(table.key(id), table.end(id));
        }
        if (hasPlaces) {
            noneDiscarded = false;
            state.put(DISCARDED.key(id), SpillLayout.offsets(List.of(0L)));
        }
    }

    /** The group is deleted, and its rows are discarded already. */
    void removeCounts(int group) {
        state.delete(SpillLayout.countsKey(group));
    }

    /** Whether discarded places still pin their batches. */
    public boolean hasDiscarded() {
        noneDiscarded = noneDiscarded || firstDiscarded() == null;
        return !noneDiscarded;
    }

    /** Removes up to {@code most} places of one discarded generation, and answers them. */
    List<Kept> takeDiscarded(int most) {
        Discarded discarded = firstDiscarded();
        if (discarded == null) {
            return List.of();
        }
        SpillId id = discarded.id();
        List<Kept> places = new ArrayList<>();
        state.scan(
                PLACE.key(id, discarded.from()),
                PLACE.end(id),
                (key, value) -> places.add(SpillLayout.place(key, value)) && places.size() < most);
        places.forEach(place -> remove(id, place));
        if (places.size() < most) {
            state.delete(DISCARDED.key(id));
        } else {
            state.put(
                    DISCARDED.key(id),
                    SpillLayout.offsets(List.of(places.get(most - 1).end())));
        }
        return places;
    }

    private @Nullable Discarded firstDiscarded() {
        List<Discarded> found = new ArrayList<>();
        state.scan(DISCARDED.key(new SpillId(0, 0)), DISCARDED.end(), (key, value) -> {
            found.add(new Discarded(
                    SpillLayout.idOf(key), SpillLayout.offsets(value).get(0)));
            return false;
        });
        return found.isEmpty() ? null : found.get(0);
    }

    /** Most requests name exactly one row, which takes one point read. */
    private <T> void overlapping(
            SpillLayout table,
            SpillId id,
            long from,
            long to,
            BiFunction<byte[], byte[], T> decode,
            ToLongFunction<T> end,
            Predicate<T> visitor) {
        byte[] start = table.key(id, from);
        byte[] exact = state.get(start);
        List<T> floor = new ArrayList<>(1);
        if (exact != null) {
            floor.add(decode.apply(start, exact));
        } else {
            byte[] least = table.key(id, Math.max(0, from - MAX_ROW_MESSAGES));
            state.floor(least, start, (key, value) -> floor.add(decode.apply(key, value)));
        }
        long next = from + 1;
        if (!floor.isEmpty() && end.applyAsLong(floor.get(0)) > from) {
            if (!visitor.test(floor.get(0))) {
                return;
            }
            next = end.applyAsLong(floor.get(0));
        }
        if (next < to) {
            state.scan(table.key(id, next), table.key(id, to), (key, value) -> visitor.test(decode.apply(key, value)));
        }
    }
}
