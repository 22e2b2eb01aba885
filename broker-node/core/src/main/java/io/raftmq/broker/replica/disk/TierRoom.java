package io.raftmq.broker.replica.disk;

import io.raftmq.broker.replica.host.DiskWatch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The thresholds for tiered topics. They lie below the trim threshold, at which other topics lose messages. Used by one thread. */
final class TierRoom {
    /** Twice the margin at which a node warns, so that a tier that keeps up raises no warning. */
    private static final int FREE_PERCENT = 2 * DiskWatch.TIGHT_PERCENT;

    /** Tiered topics may always use this much, so they go on while other topics keep the disk at its threshold. */
    private static final int SHARES_PERCENT = 3;

    /** Time for an upload, a local trim and a compaction to give space back. */
    static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Sample(long nanos, long bytes) {}

    private final long segmentBytes;
    private final Deque<Sample> recent = new ArrayDeque<>();
    private @Nullable Long shortSinceNanos;

    TierRoom(long segmentBytes) {
        this.segmentBytes = segmentBytes;
    }

    /** The archived bytes to free. Close to the threshold that is all of them, since the oldest may be pinned. */
    long toFree(DiskWatch.Reading disk, long capacity) {

        // A small log grows in steps that exceed the percentage.
        long margin = Math.max(capacity / 100 * FREE_PERCENT, Math.min(3 * segmentBytes, capacity / 2));
        // What a compaction could gain does not count: it would rewrite archived entries that can simply go.
        return disk.headroom() + disk.reclaimable() < shares(capacity)
                ? Long.MAX_VALUE
                : Math.max(0, margin - disk.headroom());
    }

    /** The unarchived bytes that each replica may always have. */
    static long share(long capacity, int replicas) {
        return Math.max(1, shares(capacity) / Math.max(1, replicas));
    }

    /** What one leader may accept beyond the shares until the next measurement. */
    static long forSends(long roomBytes, long capacity) {
        return Math.max(0, roomBytes - shares(capacity)) / DiskWatch.LEADERS;
    }

    /** The space that an index can take: a compaction writes new files before it deletes the old ones. */
    static long indexPeak(long indexBytes, long capacity) {
        return indexBytes + Math.min(indexBytes, shares(capacity));
    }

    /** Whether the index keeps the disk so far above the threshold that its topics must stop, before all others have to. */
    static boolean isIndexFull(DiskWatch.Reading disk, long indexBytes, long capacity) {
        return Math.min(indexBytes, disk.toForce()) > shares(capacity);
    }

    /**
     * What other topics have to free. No unconsumed message goes for the bytes of tiered topics, and consumed ones go only if the tier
     * does not end the shortage soon. Bytes that were just trimmed still count, since the log may not report them as reclaimable yet.
     * No upload frees the index, so consumed messages go for it at once.
     */
    DiskWatch.Reading forOthers(DiskWatch.Reading disk, long tierBytes, long indexBytes, long nowNanos) {
        recent.removeIf(sample -> sample.bytes() <= tierBytes || nowNanos - sample.nanos() > SETTLE_NANOS);
        recent.add(new Sample(nowNanos, tierBytes));
        long peak = recent.getFirst().bytes();
        long since = shortSinceNanos == null ? nowNanos : shortSinceNanos;
        shortSinceNanos = disk.toFree() > 0 ? since : null;
        return new DiskWatch.Reading(
                disk.usedPercent(),
                disk.level(),
                disk.headroom(),
                disk.reclaimable(),
                disk.forSends(),
                nowNanos - since > SETTLE_NANOS ? disk.toFree() : Math.max(0, disk.toFree() - peak),
                Math.max(0, disk.toForce() - peak - indexBytes),
                disk.toRelease());
    }

    private static long shares(long capacity) {
        return capacity / 100 * SHARES_PERCENT;
    }
}
