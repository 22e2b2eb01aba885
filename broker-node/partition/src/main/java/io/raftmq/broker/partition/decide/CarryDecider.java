package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.decide.common.ProposedEntry;
import io.raftmq.broker.partition.format.HeldRecord.DropBodies;
import io.raftmq.broker.partition.model.held.Body;
import io.raftmq.broker.partition.model.held.BodyId;
import io.raftmq.broker.partition.state.PartitionState;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Frees the log below what the queue retains of the bodies that lie there: those that nothing needs any more are dropped,
 * the others are carried forward, if that frees more than it writes. Otherwise each trim would write every message that is
 * due in a year once more.
 */
final class CarryDecider {
    /** Under disk pressure each byte written must free at least a fourth of one. */
    static final int PRESSED_RATIO = 4;

    private final Pipeline pipeline;
    private final PartitionState applied;
    /** Where looking behind the lowest bodies goes on; null: right behind them. */
    private @Nullable Body next;

    CarryDecider(Pipeline pipeline, PartitionState applied) {
        this.pipeline = pipeline;
        this.applied = applied;
    }

    /**
     * Drops bodies of no use, and finds those to be read and then handed to {@link #carry}: none if that would not pay.
     *
     * @param neededIndex the lowest Raft index that the queue needs
     * @param logBytes bytes of the partition's log
     * @param pressed the disk is nearly full
     */
    CarryPlan plan(long neededIndex, long logBytes, boolean pressed, long nowMs) {
        if (pipeline.refused() != null) {
            return CarryPlan.NOTHING;
        }
        long from =
                applied.heldTables.lowestBodyFrom(applied.head.archive().local().index());
        BodyScan lowest = BodyScan.of(applied, from, null, neededIndex, applied.head.logStart());
        List<BodyId> dead = lowest.dead();
        // What is of no use and was not found yet counts as useful: a yes is right all the same, a no only for now.
        boolean pays = pays(logBytes, pressed);
        if (lowest.next() == null) {
            next = null;
        } else if (dead.isEmpty() && !pays) {
            BodyScan later = BodyScan.of(
                    applied, from, next == null ? lowest.next() : next, neededIndex, applied.head.logStart());
            dead = later.dead();
            next = later.next();
        }
        ProposedEntry dropped = dead.isEmpty() ? null : pipeline.append(new DropBodies(dead), pipeline.time(nowMs));
        return new CarryPlan(pays ? lowest.firstNeeded() : List.of(), dropped, next != null, false);
    }

    private boolean pays(long logBytes, boolean pressed) {
        long useful = applied.held.totals().bodyBytes();
        long retained = applied.head.storedBytes() - applied.head.trimmedBytes();
        long garbage = logBytes - retained - useful;
        return pressed
                ? garbage > useful / PRESSED_RATIO
                : garbage >= Math.max(useful, pipeline.limits().held().carryGarbageBytes());
    }

    /** Stores a body's bytes once more. */
    Decision<Boolean> carry(BodyId body, ByteBuffer batch, long nowMs) {
        Decision.Refused<Boolean> refused = pipeline.refused();
        if (refused != null) {
            return refused;
        }
        return new Decision.Await<>(pipeline.appendCarry(body, batch, pipeline.time(nowMs)), true);
    }
}
