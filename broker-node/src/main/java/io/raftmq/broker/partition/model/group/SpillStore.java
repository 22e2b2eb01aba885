package io.raftmq.broker.partition.model.group;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The rows of {@link SpilledTable}s. A read sees every earlier write. Visitors answer whether to go on, and write nothing. */
public interface SpillStore {
    /** Messages in one row at most, which bounds the search for the row that holds an offset. */
    int MAX_ROW_MESSAGES = 1_024;

    /** Visits the runs that overlap [from, to), whole and by offset. */
    void runs(SpillId id, long from, long to, Predicate<Run> visitor);

    /** Visits the runs that are not parked by deadline and offset, beginning behind {@code after} if that is not null. */
    void runsByDeadline(SpillId id, @Nullable Run after, Predicate<Run> visitor);

    void put(SpillId id, Run run);

    void remove(SpillId id, Run run);

    /** The runs of a lane, by offset; none if it is not spilled. */
    List<Run> lane(SpillId id, long lane);

    boolean hasLane(SpillId id, long lane);

    /** Lists the runs of a lane, which are stored already. */
    void putLane(SpillId id, long lane, List<Run> runs);

    void removeLane(SpillId id, long lane);

    /** The places that overlap [from, to), whole and by offset. */
    List<Kept> places(SpillId id, long from, long to);

    void put(SpillId id, Kept place);

    void remove(SpillId id, Kept place);

    /** Stores the group's current generation and its counts. */
    void putCounts(SpillId id, SpillCounts counts);

    /** Deletes all runs. Places pin their batches, so they are queued to be released in steps. */
    void discard(SpillId id, boolean hasPlaces);
}
