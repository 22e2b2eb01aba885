package io.raftmq.broker.partition.decide.produce;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.HeldRecord;
import io.raftmq.broker.partition.format.HeldRecord.Range;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.model.held.HeldAccess;
import io.raftmq.broker.partition.model.held.HeldRun;
import io.raftmq.broker.partition.result.Cancelled;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.client.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The timers that one decision cancels or replaces, and the records that remove them. */
final class TimerRemoval {
    /** Taking a range out of a run rewrites the index rows of the whole run. */
    private static final int MAX_REWRITTEN_ROWS = 8_192;

    /** There is only one, unless a recovery or a salvage has brought another back. */
    private static final int MAX_REPLACED = 8;

    private final Pipeline pipeline;
    private final HeldAccess access;
    private final FreedKeys freed;
    private final List<Range> ranges = new ArrayList<>();
    private @Nullable HeldRun lastRun;
    private long lastId;
    private int count;
    private int rewrittenRows;
    private boolean forbidden;

    TimerRemoval(Pipeline pipeline, HeldAccess access) {
        this.pipeline = pipeline;
        this.access = access;
        this.freed = new FreedKeys(pipeline);
    }

    /** Of the timer that has this hash of a timer key in the leader's view. */
    static TimerRemoval ofKey(Pipeline pipeline, HeldAccess access, long timerKey) {
        TimerRemoval removal = new TimerRemoval(pipeline, access);
        PartitionState view = pipeline.view();
        view.heldTables
                .search(timerKey, 0, MAX_REPLACED, view.head.held().nextId())
                .forEach(removal::add);
        return removal;
    }

    /** Ids must ascend. */
    Cancelled add(long heldId) {
        boolean sameRun = lastRun != null && lastRun.holds(heldId, 1);
        HeldRun run = sameRun ? lastRun : pipeline.view().held.find(heldId);
        if (run == null || run.kind() != BatchKind.TIMED) {
            return pipeline.view().held.wasForgotten(heldId) ? Cancelled.BEFORE : Cancelled.NOT;
        }
        forbidden |= !access.coversTimer(run.owner());
        if (run.traits().get((int) (heldId - run.first())).hasDedupe()) {
            freed.of(heldId);
        }
        if (sameRun && heldId == lastId + 1) {
            Range last = ranges.remove(ranges.size() - 1);
            ranges.add(new Range(last.first(), last.count() + 1));
        } else {
            ranges.add(new Range(heldId, 1));
            rewrittenRows += run.hashes().size();
        }
        lastRun = run;
        lastId = heldId;
        count++;
        return Cancelled.NOW;
    }

    int count() {
        return count;
    }

    /** Whether more would hold up the event loop. */
    boolean isFull() {
        return rewrittenRows > MAX_REWRITTEN_ROWS;
    }

    /** Null unless one of the timers is another user's. */
    <A> Decision.@Nullable Refused<A> refusal(String verb) {
        return forbidden
                ? new Decision.Refused<>(
                        ErrorCode.FORBIDDEN,
                        "user " + access.user() + " may not " + verb
                                + " a timer that another user sent; its sender or an administrator can",
                        0)
                : null;
    }

    /** They belong in one entry. */
    List<PartitionRecord> records() {
        return ranges.isEmpty() ? List.of() : freed.records(new HeldRecord.Forget(ranges));
    }
}
