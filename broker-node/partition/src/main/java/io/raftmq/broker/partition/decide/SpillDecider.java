package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.SpillRecord.ReleaseDiscarded;
import io.raftmq.broker.partition.format.SpillRecord.Spill;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.group.OutstandingTable;
import io.raftmq.broker.partition.model.group.Run;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Keeps waiting retries from filling a group's table in memory. Once that is half full they are spilled to the stored state,
 * where they count against no limit. Any record that changes a spilled message brings it back, so no other decider needs to know
 * where a message is.
 */
final class SpillDecider {
    /** The front of a lane is spilled and read back whole, so one with more runs stays in memory. */
    static final int MAX_LANE_RUNS = 32;

    /** The same in messages. Retention keeps all of a front. */
    static final int MAX_LANE_MESSAGES = 1_000;

    private static final int RANGES_PER_RECORD = 1_000;
    private static final int PLACES_PER_RELEASE = 5_000;

    private final Pipeline pipeline;
    private final TailDecider tails;
    private final BooleanSupplier allowed;

    /** Groups whose next receive of an odd size gives the odd message to first delivery. */
    private final Set<Integer> newMessageNext = new HashSet<>();

    /** @param allowed whether every node can replay spills */
    SpillDecider(Pipeline pipeline, TailDecider tails, BooleanSupplier allowed) {
        this.pipeline = pipeline;
        this.tails = tails;
        this.allowed = allowed;
    }

    TailDecider tails() {
        return tails;
    }

    boolean isAllowed() {
        return allowed.getAsBoolean();
    }

    /** Spills the group's waiting retries if its table is half full. */
    void spill(ConsumerGroup group, long time) {
        OutstandingTable table = group.outstanding();
        if (new TableRoom(group, pipeline.limits()).isBelow(50) || !isAllowed()) {
            return;
        }
        // In a lite topic even a message that never failed may wait long: for a subscriber, or while it is suspended.
        boolean lite = pipeline.view().head.indexesLite();
        List<Run> retries =
                table.residentWaiting(run -> run.isFailed() || (lite && (group.isLite() || run.deadlineMs() > time)));
        tails.spillBehind(group, retries, time);
        List<OffsetRange> ranges = retries.stream()
                .filter(run -> run.lane() == 0 || group.lanes().fits(run.lane(), MAX_LANE_RUNS, MAX_LANE_MESSAGES))
                .map(Run::range)
                .toList();
        for (int from = 0; from < ranges.size(); from += RANGES_PER_RECORD) {
            List<OffsetRange> some = ranges.subList(from, Math.min(ranges.size(), from + RANGES_PER_RECORD));
            pipeline.append(new Spill(group.number(), LeaseDecider.relative(some, group.cursor())), time);
        }
    }

    /**
     * The runs that are due, until together they hold {@code maxMessages} or more. While the table is full, spilled ones come only
     * after those in memory, and only up to the limit of leased runs: leasing them brings them into memory.
     */
    List<Run> due(ConsumerGroup group, long time, int maxMessages) {
        OutstandingTable table = group.outstanding();
        int maxRuns = pipeline.limits().maxOutstandingRuns();
        if (new TableRoom(group, pipeline.limits()).runs() <= 0) {
            List<Run> resident = table.residentDue(time, maxMessages);
            if (!resident.isEmpty() || table.leasedRuns() >= maxRuns) {
                return resident;
            }
        }
        return table.due(time, maxMessages);
    }

    /**
     * The due runs for a receive of {@code messages} that also has new ones to take. What is due goes first; but spilled retries can
     * be due in any number, so a group that has any leaves half to first delivery.
     */
    List<Run> dueShare(ConsumerGroup group, long time, int messages) {
        if (group.spilled().nextDeadline() > time) {
            newMessageNext.remove(group.number());
            return due(group, time, messages);
        }
        int left = messages / 2;
        if (messages % 2 == 1 && !newMessageNext.remove(group.number())) {
            if (newMessageNext.size() >= pipeline.limits().maxGroups()) {
                newMessageNext.clear(); // some are of deleted groups
            }
            newMessageNext.add(group.number());
            left++;
        }
        List<Run> share = new ArrayList<>();
        for (Run run : due(group, time, left)) {
            share.add(run.part(run.first(), run.first() + left));
            left -= run.count();
        }
        return share;
    }

    boolean isNewMessageNext(ConsumerGroup group) {
        return newMessageNext.contains(group.number());
    }

    /** Undoes the turn that {@link #dueShare} took for a receive that will be repeated. */
    void restoreTurn(ConsumerGroup group, boolean newNext) {
        if (newNext) {
            newMessageNext.add(group.number());
        } else {
            newMessageNext.remove(group.number());
        }
    }

    /** Takes the next step of unpinning what resets and deletions have discarded. */
    void releaseDiscarded(long time) {
        if (pipeline.view().spillRows.hasDiscarded() && isAllowed()) {
            pipeline.append(new ReleaseDiscarded(PLACES_PER_RELEASE), time);
        }
    }
}
