package io.raftmq.client.wire;

import io.raftmq.client.wire.proto.StandbyCopy;
import java.util.Comparator;

/** Chooses the standby copy that stands for a partition in the status and the metrics: the one with the most data. */
public final class BestCopy {
    private static final Comparator<StandbyCopy> BEST_LAST = Comparator.comparing(StandbyCopy::getComplete)
            .thenComparing(StandbyCopy::hasLagBytes)
            .thenComparingLong(copy -> -copy.getLagBytes())
            .thenComparingLong(StandbyCopy::getLastEntryMs);

    private BestCopy() {}

    public static StandbyCopy of(StandbyCopy a, StandbyCopy b) {
        return BEST_LAST.compare(a, b) >= 0 ? a : b;
    }
}
