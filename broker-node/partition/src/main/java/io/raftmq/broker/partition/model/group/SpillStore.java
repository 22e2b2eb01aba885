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

    /** The lanes whose front is spilled. */
    List<Long> lanes(SpillId id);

    List<Long> lanesWithTail(SpillId id);

    /** Lists the runs of a lane, which are stored already. */
    void putLane(SpillId id, long lane, List<Run> runs);

    void removeLane(SpillId id, long lane);

    @Nullable
    Tail tail(SpillId id, long lane);

    /** Null removes it. */
    void setTail(SpillId id, long lane, @Nullable Tail tail);

    /** Visits the runs of a lane's tail that begin in [from, to), by offset. */
    void tailRuns(SpillId id, long lane, long from, long to, Predicate<Run> visitor);

    /** Lists a run, which is stored already, in the tail of its lane. */
    void putTailRun(SpillId id, Run run);

    void removeTailRun(SpillId id, Run run);

    /** The places that overlap [from, to), whole and by offset. */
    List<Kept> places(SpillId id, long from, long to);

    void put(SpillId id, Kept place);

    void remove(SpillId id, Kept place);

    /** Stores the group's current generation and its counts. */
    void putCounts(SpillId id, SpillCounts counts);

    /** Deletes all runs. Places pin their batches, so they are queued to be released in steps. */
    void discard(SpillId id, boolean hasPlaces);
}
