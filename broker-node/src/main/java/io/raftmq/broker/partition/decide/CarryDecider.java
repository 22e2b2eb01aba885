package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.format.HeldRecord.DropBodies;
import io.raftmq.broker.partition.model.held.Body;
import io.raftmq.broker.partition.model.held.BodyId;
import io.raftmq.broker.partition.state.PartitionState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Frees the log below what the queue retains of the bodies that lie there: those that nothing needs any more are dropped,
 * the others are carried forward, if that frees more than it writes. Otherwise each trim would write every message that is
 * due in a year once more.
 */
final class CarryDecider {
    private static final int SCAN = 1_000;
    private static final int CHUNK_BYTES = 512 << 10;
    /** Under disk pressure each byte written must free at least a fourth of one. */
    private static final int PRESSED_RATIO = 4;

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
        List<Body> lowest = new ArrayList<>();
        List<BodyId> dead = new ArrayList<>();
        Body behindLowest = look(null, neededIndex, lowest, dead);
        // What is of no use and was not found yet counts as useful: a yes is right all the same, a no only for now.
        boolean pays = pays(logBytes, pressed);
        if (behindLowest == null) {
            next = null;
        } else if (dead.isEmpty() && !pays) {
            next = look(next == null ? behindLowest : next, neededIndex, new ArrayList<>(), dead);
        }
        @Nullable
        ProposedEntry dropped = dead.isEmpty() ? null : pipeline.append(new DropBodies(dead), pipeline.time(nowMs));
        return new CarryPlan(pays ? chunk(lowest) : List.of(), dropped, next != null);
    }

    /** Looks at some bodies, from one on or the lowest; answers the one behind them, null if there is none. */
    private @Nullable Body look(@Nullable Body from, long neededIndex, List<Body> needed, List<BodyId> dead) {
        Body[] behind = new Body[1];
        int[] seen = new int[1];
        Predicate<Body> looker = body -> {
            if (body.raftIndex() >= neededIndex) {
                return false;
            }
            if (seen[0]++ == SCAN) {
                behind[0] = body;
                return false;
            }
            if (body.isNeeded(applied.head.logStart())) {
                needed.add(body);
            } else {
                dead.add(body.id());
            }
            return true;
        };
        if (from == null) {
            applied.heldTables.bodies(looker);
        } else {
            applied.heldTables.bodies(from, looker);
        }
        return behind[0];
    }

    /** As many of them as are carried at once; one at least. */
    private static List<Body> chunk(List<Body> bodies) {
        List<Body> chunk = new ArrayList<>();
        long bytes = 0;
        for (Body body : bodies) {
            if (chunk.isEmpty() || bytes + body.length() <= CHUNK_BYTES) {
                chunk.add(body);
                bytes += body.length();
            }
        }
        return chunk;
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
