package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.decide.common.ProposedEntry;
import io.raftmq.broker.partition.format.HeldRecord;
import io.raftmq.broker.partition.model.held.Body;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.broker.partition.state.PartitionState;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Plans the carry-forward of the bodies in a range of chunks. A pass first adds up the needed bodies, in steps, and then carries them if
 * they fill at most half of the chunks. A chunk of carried bodies is therefore not carried again until as much garbage follows it.
 */
final class ChunkCarry {
    /**
     * The bodies from Raft index {@code from} to before {@code end}.
     *
     * @param freedBelow the chunks below this index are freed by carrying them
     * @param keptOffset references from the queue count from this offset on
     */
    record Range(long from, long end, long freedBelow, long keptOffset) {}

    private static final class Pass {
        final Range range;

        @Nullable
        Body next;

        @Nullable
        Body firstNeeded;

        long neededBytes;
        boolean carrying;

        Pass(Range range) {
            this.range = range;
        }
    }

    private final Pipeline pipeline;
    private final PartitionState applied;
    private final Archive archive;
    private @Nullable Pass current;

    ChunkCarry(Pipeline pipeline, PartitionState applied, Archive archive) {
        this.pipeline = pipeline;
        this.applied = applied;
        this.archive = archive;
    }

    void reset() {
        current = null;
    }

    /** The next step. A pass keeps the end of the range that it began with. */
    CarryPlan plan(Range range, boolean pressed, long nowMs) {
        if (current != null && range.from() >= current.range.end()) {
            reset();
        }
        if (pipeline.refused() != null || range.from() >= range.end()) {
            return CarryPlan.NOTHING;
        }
        Pass pass = current == null ? new Pass(range) : current;
        BodyScan found = BodyScan.of(applied, range.from(), pass.next, pass.range.end(), range.keptOffset());
        List<Body> carried = pass.carrying ? found.firstNeeded() : List.of();
        // The carry may fail, so the next step looks at these bodies again.
        pass.next = carried.isEmpty() ? found.next() : carried.get(0);
        if (!pass.carrying) {
            measure(pass, found.needed(), pressed);
        }
        current = pass.next == null ? null : pass;
        ProposedEntry dropped = found.dead().isEmpty()
                ? null
                : pipeline.append(new HeldRecord.DropBodies(found.dead()), pipeline.time(nowMs));
        return new CarryPlan(carried, dropped, current != null, found.isMostlyUnneeded());
    }

    private void measure(Pass pass, List<Body> needed, boolean pressed) {
        for (Body body : needed) {
            pass.firstNeeded = Objects.requireNonNullElse(pass.firstNeeded, body);
            pass.neededBytes += body.length();
        }
        if (pass.next == null && pass.firstNeeded != null) {
            long garbage =
                    archive.chunkBytes(pass.firstNeeded.raftIndex(), pass.range.freedBelow() - 1) - pass.neededBytes;
            pass.carrying = garbage >= pass.neededBytes / (pressed ? CarryDecider.PRESSED_RATIO : 1);
            pass.next = pass.carrying ? pass.firstNeeded : null;
        }
    }
}
