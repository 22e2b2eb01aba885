package io.raftmq.broker.partition.model.group;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * The part of a group's outstanding messages that is in the stored state only: retries that wait for their backoff, the
 * fronts of their lanes, the {@link Tails} of any lanes, and the places of messages that retention has passed. Memory holds counts and a
 * {@link RetryWindow}. A group that has spilled nothing never reads or writes the store.
 */
public final class SpilledTable {
    private @Nullable SpillStore store;
    private SpillId id;
    private SpillCounts counts = SpillCounts.NONE;
    private boolean countsChanged;
    private LaneFilter lanes = newLaneFilter();
    private Tails tails = new Tails(this);
    private RetryWindow window = new RetryWindow();

    /** No run lies below this offset. It lets a scan skip the tombstones of finished retries, and changes no result. */
    private long lowest;

    SpilledTable(int group) {
        id = new SpillId(group, 0);
    }

    /** The same rows; the copy needs a store of its own. */
    SpilledTable copy() {
        SpilledTable copy = new SpilledTable(id.group());
        copy.restore(id.generation(), counts);
        copy.lowest = lowest;
        return copy;
    }

    /** Says where the rows are. */
    public void attach(SpillStore rows) {
        store = rows;
    }

    /** Restores what was stored. */
    public void restore(int generation, SpillCounts stored) {
        id = new SpillId(id.group(), generation);
        counts = stored;
        lanes = newLaneFilter();
        tails = new Tails(this);
    }

    public SpillCounts counts() {
        return counts;
    }

    public Tails tails() {
        return tails;
    }

    /** Whether there is no run. */
    public boolean isEmpty() {
        return counts.runs() == 0;
    }

    /** How many runs are cached in memory. */
    public int cachedRuns() {
        return window.size();
    }

    /** When the next run is due; Long.MAX_VALUE if there is none. */
    public long nextDeadline() {
        NavigableSet<Run> earliest = earliest();
        return earliest.isEmpty() ? Long.MAX_VALUE : earliest.first().deadlineMs();
    }

    /** The runs that are due first: all of them, or more than 1,000. */
    NavigableSet<Run> earliest() {
        return isEmpty() ? Collections.emptyNavigableSet() : window.earliest(store(), id);
    }

    /** The first {@code most} runs that overlap [from, to), whole and by offset. */
    List<Run> overlapping(long from, long to, int most) {
        long start = Math.max(from, lowest);
        List<Run> found = new ArrayList<>();
        if (!isEmpty() && start < to) {
            store().runs(id, start, to, run -> found.add(run) && found.size() < most);
            if (from <= lowest && !found.isEmpty()) {
                lowest = found.get(0).first();
            }
        }
        return found;
    }

    boolean hasLane(long lane) {
        return lanes.mayContain(lane, counts.lanes()) && store().hasLane(id, lane);
    }

    /** The runs of a lane, by offset; none if it is not spilled. */
    List<Run> lane(long lane) {
        return lanes.mayContain(lane, counts.lanes()) ? store().lane(id, lane) : List.of();
    }

    /** Adds one run of plain messages, or all runs of one lane. */
    void add(List<Run> runs) {
        List<Run> rows = new ArrayList<>();
        runs.forEach(run -> rows.addAll(putRows(run)));
        long lane = runs.get(0).lane();
        if (lane != 0) {
            store().putLane(id, lane, rows);
            lanes.set(lane, true);
            count(counts.plusLanes(1));
        }
    }

    /** Stores a run, and returns its rows. */
    List<Run> putRows(Run run) {
        List<Run> rows = new ArrayList<>(1);
        for (long from = run.first(); from < run.end(); from += SpillStore.MAX_ROW_MESSAGES) {
            Run row = run.part(from, from + SpillStore.MAX_ROW_MESSAGES);
            rows.add(row);
            store().put(id, row);
            count(counts.plus(row, 1));
            lowest = Math.min(lowest, row.first());
            if (!row.isParked()) {
                window.added(row);
            }
        }
        return rows;
    }

    void removeRow(Run row) {
        store().remove(id, row);
        count(counts.plus(row, -1));
        window.removed(row);
    }

    void count(SpillCounts changed) {
        counts = changed;
        countsChanged = true;
    }

    /** The last step of each change. */
    void storeCounts() {
        if (countsChanged) {
            store().putCounts(id, counts);
            countsChanged = false;
        }
    }

    /** Removes a run that is in no tail, with the rest of its lane's front, and returns them. */
    List<Run> take(Run row) {
        return row.lane() == 0 ? remove(List.of(row)) : takeLane(row.lane());
    }

    /** Removes the runs of a lane, and answers them. */
    List<Run> takeLane(long lane) {
        List<Run> runs = lane(lane);
        if (runs.isEmpty()) {
            return runs;
        }
        store().removeLane(id, lane);
        lanes.set(lane, false);
        count(counts.plusLanes(-1));
        return remove(runs);
    }

    private List<Run> remove(List<Run> runs) {
        runs.forEach(this::removeRow);
        return runs;
    }

    /** The places that overlap [from, to), whole and by offset. */
    List<Kept> places(long from, long to) {
        return counts.places() == 0 || from >= counts.placesEnd() ? List.of() : store().places(id, from, to);
    }

    /** Adds a place that overlaps none. */
    void add(Kept place) {
        tails.keep(place.first(), place.end());
        put(place);
        storeCounts();
    }

    private void put(Kept place) {
        for (long from = place.first(); from < place.end(); from += SpillStore.MAX_ROW_MESSAGES) {
            Kept row = place.part(from, from + SpillStore.MAX_ROW_MESSAGES);
            store().put(id, row);
            count(counts.plus(row, 1));
        }
    }

    /** Removes the places in [from, to), and answers them; one that reaches beyond keeps its other part. */
    List<Kept> cutPlaces(long from, long to) {
        List<Kept> parts = new ArrayList<>();
        for (Kept place : places(from, to)) {
            store().remove(id, place);
            count(counts.plus(place, -1));
            if (place.first() < from) {
                put(place.part(place.first(), from));
            }
            if (place.end() > to) {
                put(place.part(to, place.end()));
            }
            parts.add(place.part(from, to));
        }
        storeCounts();
        return parts;
    }

    /** Forgets all runs and places, in a time that does not depend on their number. */
    public void clear() {
        if (counts.runs() > 0 || counts.places() > 0) {
            store().discard(id, counts.places() > 0);
            restore(id.generation() + 1, SpillCounts.NONE);
            window = new RetryWindow();
            store().putCounts(id, counts);
        }
    }

    private LaneFilter newLaneFilter() {
        return new LaneFilter(() -> store().lanes(id));
    }

    long lowest() {
        return lowest;
    }

    SpillId id() {
        return id;
    }

    SpillStore store() {
        if (store == null) {
            throw new IllegalStateException("group " + id.group() + " has no store for spilled retries");
        }
        return store;
    }
}
