package io.raftmq.store.commitlog.write;

import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.SegmentFiles;
import java.io.IOException;
import java.util.function.LongSupplier;

/**
 * Writes zeroes a step ahead of a log whose syncs are small. A sync of space that was only reserved has the file system's
 * bookkeeping to write as well, which takes about as long as a small write does; behind zeroes only the first sync of a step has.
 * Used by whoever holds the {@link WriteCombiner}, between two batches, so zeroes and records never race.
 */
public final class ZeroesAhead {
    /** Little enough for the one sync that waits for it. */
    private static final int LONGEST_STEP = 256 << 10;
    /** Syncs that write more than this would each pay more for their share of the zeroes than those save them. */
    private static final int MUCH_A_SYNC = 32 << 10;

    private final SegmentFiles files;
    private final long step;
    private final LongSupplier syncs;
    /** The node-wide position at which the last step began. */
    private long stepBegan;

    private long syncsBefore;

    /** @param syncs how many syncs the log has made */
    public ZeroesAhead(SegmentFiles files, CommitLogOptions options, LongSupplier syncs) {
        this.files = files;
        this.step = Math.min(LONGEST_STEP, options.extentBytes() / 4);
        this.syncs = syncs;
    }

    /** A batch was written. If it ended a step, the next one is zeroed or not, as would have suited this one. */
    void afterWrite(Segment open) throws IOException {
        long position = open.start() + open.end();
        long filled = position - stepBegan;
        if (filled < step) {
            return;
        }
        long synced = syncs.getAsLong() - syncsBefore;
        stepBegan = position;
        syncsBefore += synced;
        if (filled <= synced * MUCH_A_SYNC) {
            files.zeroAhead(open, step);
        }
    }
}
