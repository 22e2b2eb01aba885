package io.raftmq.store.commitlog.write;

import io.raftmq.store.commitlog.segment.Segment;
import java.util.function.LongSupplier;

/**
 * How much of a segment may be live for it to be emptied. Moving records costs writes, so that is little while there is
 * room; from three quarters full on it rises, since refusing sends costs more.
 */
public final class ReclaimPressure {
    private static final double FROM_FULLNESS = 0.75;
    private static final double TO_FULLNESS = 0.95;
    /** Above it, moving a segment's records gives next to nothing back. */
    private static final double MOST = 0.9;

    private final double least;
    private final LongSupplier used;
    private final LongSupplier left;
    private volatile boolean urgent;

    /**
     * @param least the share while there is room; 0 stays 0
     * @param used bytes the log takes
     * @param left bytes it may still take
     */
    public ReclaimPressure(double least, LongSupplier used, LongSupplier left) {
        this.least = least;
        this.used = used;
        this.left = left;
    }

    /** The largest live share at which a segment is worth emptying now. */
    double maxLiveShare() {
        if (least == 0) {
            return 0;
        }
        if (urgent) {
            return MOST;
        }
        double bytes = used.getAsLong();
        double fullness = bytes / Math.max(1, bytes + left.getAsLong());
        double pressure = (fullness - FROM_FULLNESS) / (TO_FULLNESS - FROM_FULLNESS);
        return least + (MOST - least) * Math.max(0, Math.min(1, pressure));
    }

    /** Whether that is more than in times of room. */
    boolean isFelt(double maxLiveShare) {
        return maxLiveShare > least;
    }

    /** While on, the share is at its highest, however full the log itself is. */
    public void urgent(boolean on) {
        urgent = on;
    }

    /** Bytes of trimmed entries that the segment gives back at the highest share. */
    public static long gain(Segment segment) {
        if (!segment.isSettled()) {
            return 0;
        }
        if (segment.liveEntries() == 0) {
            return segment.allocated();
        }
        long live = segment.liveBytes();
        return live <= MOST * segment.entryBytesAtEnd() ? segment.entryBytesAtEnd() - live : 0;
    }
}
