package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.model.held.Body;
import io.raftmq.broker.partition.model.held.BodyId;
import io.raftmq.broker.partition.state.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One step of a search for bodies to carry forward or drop.
 *
 * @param dead those that nothing refers to
 * @param next where the search goes on; null at the end
 */
record BodyScan(
        List<Body> needed, List<BodyId> dead, @Nullable Body next) {
    private static final int BODIES = 1_000;
    private static final int CARRY_BYTES = 512 << 10;

    /**
     * Looks at bodies from Raft index {@code from}, or from {@code resumeAt} if that is later, to before {@code end}.
     *
     * @param keptOffset a body to which only the queue below this offset refers is left where it is
     */
    static BodyScan of(PartitionState state, long from, @Nullable Body resumeAt, long end, long keptOffset) {
        List<Body> needed = new ArrayList<>();
        List<BodyId> dead = new ArrayList<>();
        Body[] next = new Body[1];
        int[] seen = {0};
        Predicate<Body> visitor = body -> {
            if (body.raftIndex() >= end) {
                return false;
            }
            if (seen[0]++ == BODIES) {
                next[0] = body;
                return false;
            }
            if (body.isNeeded(keptOffset)) {
                needed.add(body);
            } else if (!body.isNeeded(state.head.logStart())) {
                dead.add(body.id());
            }
            return true;
        };
        if (resumeAt != null && resumeAt.raftIndex() >= from) {
            state.heldTables.bodies(resumeAt, visitor);
        } else {
            state.heldTables.bodies(from, end, visitor);
        }
        return new BodyScan(needed, dead, next[0]);
    }

    boolean isMostlyUnneeded() {
        return next != null && needed.size() < BODIES / 2;
    }

    /** As many needed bodies as are carried at once; at least one if there is any. */
    List<Body> firstNeeded() {
        List<Body> first = new ArrayList<>();
        long bytes = 0;
        for (Body body : needed) {
            if (first.isEmpty() || bytes + body.length() <= CARRY_BYTES) {
                first.add(body);
                bytes += body.length();
            }
        }
        return first;
    }
}
