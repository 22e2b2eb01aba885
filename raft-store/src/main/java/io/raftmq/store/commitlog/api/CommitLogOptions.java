package io.raftmq.store.commitlog.api;

import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * How a node's CommitLog uses its disk. Sizes are in bytes.
 *
 * @param directory where the segments lie; nothing else may write there
 * @param segmentBytes size of one segment; the largest record is a little smaller
 * @param extentBytes the most that is preallocated at a time, ahead of the writer
 * @param maxBytes what all segments together may occupy
 * @param minFreeBytes what must stay free on the file system
 * @param reservedSegments segments kept for essential entries: ordinary appends are refused before these are touched
 * @param relocateShare a sealed segment whose live share is at most this is emptied and deleted without being asked; the
 *     share rises as the log fills up
 * @param spareBytes how much of deleted segments is kept to be written again, while there is room
 * @param direct whether it is written past the page cache (O_DIRECT), where the file system can
 */
public record CommitLogOptions(
        Path directory,
        long segmentBytes,
        long extentBytes,
        long maxBytes,
        long minFreeBytes,
        int reservedSegments,
        double relocateShare,
        long spareBytes,
        boolean direct) {
    private static final long MAX_SEGMENT_BYTES = 8L << 30;
    private static final long MIN_SEGMENT_BYTES = 8 << 10;

    public CommitLogOptions {
        require(
                segmentBytes >= MIN_SEGMENT_BYTES && segmentBytes <= MAX_SEGMENT_BYTES,
                "segmentBytes must be between 8 KiB and 8 GiB");
        require(
                extentBytes >= 4096 && extentBytes <= segmentBytes,
                "extentBytes must be between 4 KiB and segmentBytes");
        require(reservedSegments >= 0 && reservedSegments <= 64, "reservedSegments must be between 0 and 64");
        require(spareBytes >= 0, "spareBytes must not be negative");
        require(minFreeBytes >= 0, "minFreeBytes must not be negative");
        require(relocateShare >= 0 && relocateShare <= 0.5, "relocateShare must be between 0 and 0.5");
        require(
                maxBytes / segmentBytes >= reservedSegments + 2L,
                "maxBytes must hold reservedSegments plus two segments");
    }

    /**
     * The defaults: segments of 1 GiB, extents of 32 MiB, no limit but the disk, 1 GiB of it left free, two segments
     * reserved, segments emptied at a live share of 5 %, up to 4 GiB of them spare, direct writes.
     */
    public static CommitLogOptions of(Path directory) {
        return new CommitLogOptions(directory, 1L << 30, 32L << 20, Long.MAX_VALUE, 1L << 30, 2, 0.05, 4L << 30, true);
    }

    /** What is preallocated at a time. Three segments may be open, and in a small log their empty space would leave no room. */
    public long allocationBytes() {
        return Math.min(extentBytes, maxAllocationBytes(maxBytes));
    }

    /** The limit of {@link #allocationBytes} in a log of that size: a 64th of it, in whole MiB. */
    public static long maxAllocationBytes(long maxBytes) {
        return Math.max(1, (maxBytes / 64) >> 20) << 20;
    }

    /** These options with other sizes of segment and extent. */
    public CommitLogOptions withSegments(long segmentBytes, long extentBytes) {
        return changed(copy -> {
            copy.segmentBytes = segmentBytes;
            copy.extentBytes = extentBytes;
        });
    }

    /** These options with other limits. */
    public CommitLogOptions withLimits(long maxBytes, long minFreeBytes, int reservedSegments) {
        return changed(copy -> {
            copy.maxBytes = maxBytes;
            copy.minFreeBytes = minFreeBytes;
            copy.reservedSegments = reservedSegments;
        });
    }

    /** These options with another live share at which segments are emptied; 0 never moves a record. */
    public CommitLogOptions withRelocateShare(double relocateShare) {
        return changed(copy -> copy.relocateShare = relocateShare);
    }

    /** These options with another bound for spare segments. */
    public CommitLogOptions withSpareBytes(long spareBytes) {
        return changed(copy -> copy.spareBytes = spareBytes);
    }

    /** These options with or without direct writes. */
    public CommitLogOptions withDirect(boolean direct) {
        return changed(copy -> copy.direct = direct);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    private CommitLogOptions changed(Consumer<Builder> change) {
        Builder copy = new Builder();
        change.accept(copy);
        return copy.build();
    }

    /** Starts with the values of this record. */
    private final class Builder {
        Path directory = directory();
        long segmentBytes = segmentBytes();
        long extentBytes = extentBytes();
        long maxBytes = maxBytes();
        long minFreeBytes = minFreeBytes();
        int reservedSegments = reservedSegments();
        double relocateShare = relocateShare();
        long spareBytes = spareBytes();
        boolean direct = direct();

        CommitLogOptions build() {
            return new CommitLogOptions(
                    directory,
                    segmentBytes,
                    extentBytes,
                    maxBytes,
                    minFreeBytes,
                    reservedSegments,
                    relocateShare,
                    spareBytes,
                    direct);
        }
    }
}
