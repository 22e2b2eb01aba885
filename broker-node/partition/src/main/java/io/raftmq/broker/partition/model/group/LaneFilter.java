package io.raftmq.broker.partition.model.group;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Knows which lanes have a row in a stored table while those are few, so that the others cost no read. It changes no result. */
final class LaneFilter {
    private static final int MAX_LANES = 4_096;

    private final Supplier<List<Long>> stored;
    private @Nullable Set<Long> lanes;

    LaneFilter(Supplier<List<Long>> stored) {
        this.stored = stored;
    }

    /** @param rows how many the table has */
    boolean mayContain(long lane, long rows) {
        if (rows == 0) {
            return false;
        }
        if (lanes == null && rows <= MAX_LANES / 2) {
            lanes = new HashSet<>(stored.get());
        }
        return lanes == null || lanes.contains(lane);
    }

    void set(long lane, boolean hasRow) {
        if (lanes == null) {
            return;
        }
        if (!hasRow) {
            lanes.remove(lane);
        } else if (lanes.add(lane) && lanes.size() > MAX_LANES) {
            lanes = null;
        }
    }
}
