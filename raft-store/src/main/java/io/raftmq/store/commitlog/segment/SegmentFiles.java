package io.raftmq.store.commitlog.segment;

import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.api.LogFullException;
import io.raftmq.store.commitlog.disk.Blocks;
import io.raftmq.store.commitlog.disk.Disk;
import io.raftmq.store.commitlog.disk.DiskFile;
import io.raftmq.store.commitlog.disk.HugePages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The segment files of the directory, and the space they take. Thread-safe. */
public final class SegmentFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentFiles.class);
    private static final int ZEROES_AT_ONCE = HugePages.BYTES;
    /** Spare segments may take a tenth of what the disk has left. */
    private static final int FREE_A_SPARE = 10;

    private final Disk disk;
    private final ByteBuffer zeroes;
    private final CommitLogOptions options;
    private final LongSupplier salts;
    private final Executor background;
    private final ConcurrentSkipListMap<Long, Segment> segments = new ConcurrentSkipListMap<>();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong nextStart = new AtomicLong();
    private final DeletedFiles deleted;
    private final SpareSegments spares;
    private final Fences fences;
    /** What the file system had left when last asked. */
    private volatile long diskLeft;

    public SegmentFiles(Disk disk, CommitLogOptions options, LongSupplier salts, Executor background)
            throws IOException {
        this.disk = disk;
        this.zeroes = Blocks.allocate(
                        (int) Blocks.up(Math.min(ZEROES_AT_ONCE, options.extentBytes()), disk.block()), disk.block())
                .asReadOnlyBuffer();
        this.options = options;
        this.salts = salts;
        this.background = background;
        this.deleted = new DeletedFiles(disk, options);
        this.spares = new SpareSegments(disk, options, deleted);
        this.fences = new Fences(options);
        measureDisk();
    }

    public Disk disk() {
        return disk;
    }

    public Fences fences() {
        return fences;
    }

    public Collection<Segment> all() {
        return segments.values();
    }

    /** Null if no segment starts there any more. */
    public @Nullable Segment at(long start) {
        return segments.get(start);
    }

    public int count() {
        return segments.size();
    }

    public long bytes() {
        return bytes.get();
    }

    /** Registers a segment that recovery found. */
    public void found(Segment segment) {
        segments.put(segment.start(), segment);
        bytes.addAndGet(segment.allocated());
        keepClearOf(segment.start(), segment.allocated());
    }

    /** No segment will be given a position within this range. */
    public void keepClearOf(long start, long size) {
        nextStart.accumulateAndGet(start + Math.max(size, options.segmentBytes()), Math::max);
    }

    /** Some file systems say only later that there is more room. */
    private synchronized boolean dropSpare() {
        long freed = spares.drop();
        diskLeft = diskLeft + freed;
        return freed > 0;
    }

    private boolean isShort() {
        return diskLeft - options.minFreeBytes() < options.segmentBytes();
    }

    /** Bytes of files that the disk gets back when it needs them. */
    public long spareBytes() {
        return spares.bytes();
    }

    /** Bytes that new extents may still take, the reserve included. */
    long left() {
        return Math.max(
                0, Math.min(options.maxBytes() - bytes.get(), diskLeft + spares.bytes() - options.minFreeBytes()));
    }

    /**
     * Bytes that requests of an urgency may still take.
     *
     * @param ahead bytes that are preallocated and empty
     */
    public long left(Urgency urgency, long ahead) {
        return Math.max(0, ahead + left() - urgency.leaves(options.reservedSegments(), options.segmentBytes()));
    }

    /** Asks the file system again. Where it is short of room, spare segments are in others' way. */
    public void measureDisk() {
        try {
            diskLeft = disk.usableBytes();
            while (isShort() && dropSpare()) {}
        } catch (IOException e) {
            throw new UncheckedIOException("cannot determine the disk's free space", e);
        }
    }

    /**
     * Makes a segment with its first extent, durably; of a spare one, if there is any.
     *
     * @throws LogFullException if there is no room
     */
    public Segment create(boolean cold, long firstBytes) {
        long size = extentUpTo(SegmentHeader.BYTES + Math.max(firstBytes, options.allocationBytes()));
        // It takes its whole size at once, which must not be what others count on.
        boolean roomy = left() >= (options.reservedSegments() + 1) * options.segmentBytes();
        SpareSegments.Spare spare = cold || !roomy ? null : spares.take();
        Segment again = spare == null ? null : writeAgain(spare, size, nextHeader(cold));
        if (again != null) {
            return again;
        }
        take(size);
        return create(nextHeader(cold), size);
    }

    private SegmentHeader nextHeader(boolean cold) {
        return new SegmentHeader(nextStart.getAndAdd(options.segmentBytes()), salts.getAsLong(), cold);
    }

    /** Null if the disk refuses. The file has the new head, and the zeroes of {@link Segment#LAST_ZEROES}, before it has its name. */
    private @Nullable Segment writeAgain(SpareSegments.Spare spare, long least, SegmentHeader header) {
        String name = Segment.name(header.start());
        // To a block's end, for what is no whole block is written through the cache.
        long size = extentUpTo(Math.max(least, spare.size()));
        try {
            try (DiskFile file = disk.open(spare.name())) {
                file.write(header.encode(), 0);
                fences.set(file, disk.block(), header, spare.size());
                zero(file, spare.size() - Segment.LAST_ZEROES, spare.size());
                lengthen(file, spare.size(), size);
                file.force();
            }
            disk.rename(spare.name(), name);
            disk.syncDirectory();
            Segment segment = new Segment(header, disk.open(name), size, SegmentHeader.BYTES);
            segment.written(spare.size());
            bytes.addAndGet(size);
            segments.put(header.start(), segment);
            return segment;
        } catch (IOException e) {
            LOG.warn("log: {} cannot be reused; creating a new file instead", spare.name(), e);
            spares.discard(spare.name());
            spares.discard(name);
            return null;
        }
    }

    private Segment create(SegmentHeader header, long size) {
        String name = Segment.name(header.start());
        try {
            DiskFile file = disk.create(name);
            boolean zeroed;
            try {
                file.write(header.encode(), 0);
                zeroed = lengthen(file, SegmentHeader.BYTES, size);
                file.force();
                disk.syncDirectory();
                measureDisk();
            } catch (IOException | RuntimeException e) {
                file.close();
                disk.delete(name); // an empty one would look as if something had been cut off
                throw e;
            }
            Segment segment = new Segment(header, file, size, SegmentHeader.BYTES);
            segment.written(zeroed ? size : SegmentHeader.BYTES);
            segments.put(header.start(), segment);
            return segment;
        } catch (IOException e) {
            throw noRoom(size, e);
        }
    }

    /**
     * Preallocates up to {@code end} at least.
     *
     * @throws LogFullException if there is no room
     */
    public void extend(Segment segment, long end) {
        long from = segment.allocated();
        long to = extentUpTo(Math.max(end, from + options.allocationBytes()));
        if (to <= from) {
            return;
        }
        take(to - from);
        try {
            if (lengthen(segment.file(), from, to)) {
                segment.written(to);
            }
            segment.allocated(to);
            measureDisk();
        } catch (IOException e) {
            throw noRoom(to - from, e);
        }
    }

    /**
     * Writes zeroes over so many bytes behind the segment's end, in whole blocks, where these are only reserved and so read as
     * zeroes already. Only for whoever writes the segment, while no batch is open.
     */
    public void zeroAhead(Segment segment, long length) throws IOException {
        long first = Blocks.up(Math.max(segment.end(), segment.written()), disk.block());
        long last = Math.min(
                Blocks.up(segment.end() + length, disk.block()),
                Blocks.down(segment.durable() - Segment.LAST_ZEROES, disk.block()));
        zeroPiecewise(segment.file(), first, last);
    }

    /** Zeroes what lies behind the end of an open segment, up to {@code end}: leftovers of a torn write. */
    public void wipeTail(Segment segment, long end) throws IOException {
        zero(segment.file(), segment.end(), Math.min(end, segment.allocated()));
    }

    /** Gives back what was preallocated behind the end of a sealed segment. */
    public void trim(Segment segment) throws IOException {
        long surplus = segment.allocated() - segment.end();
        if (surplus > 0) {
            segment.file().truncate(segment.end());
            segment.allocated(segment.end());
            give(surplus);
        }
    }

    /** Takes the segment out of the log; its files go when nobody reads from them any more. */
    public void delete(Segment segment) {
        segments.remove(segment.start());
        segment.retire(() -> unlinkLater(segment));
    }

    private void unlinkLater(Segment segment) {
        try {
            background.execute(() -> unlink(segment));
        } catch (RejectedExecutionException closed) {
            LOG.info(
                    "log: closed before {} was deleted; it will be deleted at the next start",
                    Segment.name(segment.start()));
        }
    }

    private void unlink(Segment segment) {
        try {
            disk.delete(Sidecar.name(segment.start()));
            Sidecar sidecar = segment.sidecar();
            if (sidecar != null) {
                sidecar.close();
            }
            segment.file().close();
            boolean roomy = (spares.bytes() + segment.allocated()) * FREE_A_SPARE <= diskLeft;
            if (!roomy || !spares.keep(Segment.name(segment.start()), segment.allocated())) {
                deleted.deleteSegment(Segment.name(segment.start()));
            }
            give(segment.allocated());
        } catch (IOException e) {
            LOG.warn(
                    "log: {} could not be deleted; it will be deleted at the next start",
                    Segment.name(segment.start()),
                    e);
        }
    }

    private void take(long size) {
        measureDisk();
        if (size > left()) {
            throw new LogFullException(
                    "the log needs " + size + " more bytes, but only " + left() + " are available (log limit "
                            + options.maxBytes() + ", free on disk " + diskLeft + "): shorten retention, or add space");
        }
        while (size > leftBesideSpares() && dropSpare()) {}
        bytes.addAndGet(size);
    }

    private long leftBesideSpares() {
        return Math.min(options.maxBytes() - bytes.get() - spares.bytes(), diskLeft - options.minFreeBytes());
    }

    private void give(long size) {
        bytes.addAndGet(-size);
    }

    private LogFullException noRoom(long size, IOException cause) {
        give(size);
        LogFullException full =
                new LogFullException("cannot allocate " + size + " more bytes on the disk: " + cause.getMessage());
        full.initCause(cause);
        return full;
    }

    /** Where an extent ends that reaches to {@code end}: with a block, or with the segment. */
    private long extentUpTo(long end) {
        return Math.min(options.segmentBytes(), Blocks.up(end, disk.block()));
    }

    /** Answers whether the new space was written, too, since the file system cannot reserve it. */
    private boolean lengthen(DiskFile file, long from, long to) throws IOException {
        if (from >= to || file.reserve(from, to)) {
            return false;
        }
        zero(file, from, to);
        return true;
    }

    private void zero(DiskFile file, long from, long to) throws IOException {
        long firstWhole = Math.min(to, Blocks.up(from, disk.block()));
        zeroPiecewise(file, from, firstWhole);
        long lastWhole = Math.max(firstWhole, Blocks.down(to, disk.block()));
        zeroPiecewise(file, firstWhole, lastWhole);
        zeroPiecewise(file, lastWhole, to);
    }

    private void zeroPiecewise(DiskFile file, long from, long to) throws IOException {
        ByteBuffer piece = zeroes.duplicate();
        for (long at = from; at < to; at += piece.limit()) {
            piece.clear().limit((int) Math.min(piece.capacity(), to - at));
            file.write(piece, at);
        }
    }
}
