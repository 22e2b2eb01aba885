package io.raftmq.store.commitlog.segment;

import io.raftmq.store.commitlog.disk.DiskFile;
import io.raftmq.store.commitlog.disk.ReadOnlyFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Walks the record headers of a stopped node's segment, and continues at the next intact header behind any corruption. Unlike
 * {@link SegmentScanner} it keeps only one write in memory, and does not verify the entries' payloads.
 */
public final class SalvagedSegment implements AutoCloseable {
    private static final int SIDECAR_SALT_AT = 24;
    private static final int MAX_RECORDS = 100_000;

    private final SegmentHeader header;
    private final DiskFile file;
    private final ScanWindow window;
    private final boolean finished;
    private final Consumer<String> gaps;

    private long at = SegmentHeader.BYTES;
    private long orderKey;
    private long syncedUpTo = -1;
    private boolean ended;

    /** Unreadable bytes that are a torn write unless a later trailer proves that they were fsynced; -1 if there are none. */
    private long doubtFrom = -1;

    private long doubtTo;

    /** A record and its offset in the segment. */
    public record Found(RecordHeader header, long offset) {}

    /** @param finished whether the log went on in a later segment */
    public SalvagedSegment(Path directory, SegmentHeader header, boolean finished, Consumer<String> gaps)
            throws IOException {
        this.header = header;
        this.finished = finished || Files.exists(directory.resolve(Sidecar.name(header.start())));
        this.gaps = gaps;
        file = new ReadOnlyFile(directory.resolve(Segment.name(header.start())));
        window = new ScanWindow(header, file, file.size());
    }

    /** The segment's header; if both copies are corrupt, as far as the index file or the records tell it. Null if nothing helps. */
    public static @Nullable SegmentHeader readHeader(Path directory, long start) throws IOException {
        try (DiskFile segment = new ReadOnlyFile(directory.resolve(Segment.name(start)))) {
            ByteBuffer block = ByteBuffer.allocate((int) Math.min(segment.size(), SegmentHeader.BYTES));
            segment.read(block, 0);
            SegmentHeader header = SegmentHeader.decode(block.flip());
            if (header != null && header.start() == start) {
                return header;
            }
            Path sidecar = directory.resolve(Sidecar.name(start));
            if (!Files.exists(sidecar)) {
                return LostHeader.derive(segment, start);
            }
            ByteBuffer salt = ByteBuffer.allocate(Long.BYTES);
            try (DiskFile index = new ReadOnlyFile(sidecar)) {
                index.read(salt, SIDECAR_SALT_AT);
            }
            ScanWindow window =
                    new ScanWindow(new SegmentHeader(start, salt.getLong(0), false), segment, segment.size());
            for (long offset = SegmentHeader.BYTES; offset < window.size(); offset = window.nextCandidate(offset)) {
                RecordHeader first = window.header(offset);
                if (first != null && first.type() != RecordHeader.TRAILER) {
                    return new SegmentHeader(start, salt.getLong(0), first.type() == RecordHeader.MOVED);
                }
            }
            return LostHeader.derive(segment, start);
        }
    }

    /** Whether the file has only zeroes behind its header, as after a crash while it was created. */
    public static boolean isUnused(Path directory, long start) throws IOException {
        try (DiskFile file = new ReadOnlyFile(directory.resolve(Segment.name(start)))) {
            return !Files.exists(directory.resolve(Sidecar.name(start)))
                    && !new ScanWindow(new SegmentHeader(start, 0, false), file, file.size())
                            .anything(SegmentHeader.BYTES, file.size());
        }
    }

    public boolean beginsWithRecord() throws IOException {
        return window.header(SegmentHeader.BYTES) != null;
    }

    /** The entries and bounds of the next write; null at the segment's end. */
    public @Nullable List<Found> nextWrite() throws IOException {
        if (ended) {
            return null;
        }
        List<Found> records = new ArrayList<>();
        while (!ended && records.size() < MAX_RECORDS) {
            RecordHeader record = window.header(at);
            if (record == null) {
                skipUnreadable();
                continue;
            }
            long offset = at;
            at += record.size();
            if (record.type() == RecordHeader.TRAILER) {
                passTrailer(record, offset);
                break;
            }
            records.add(new Found(record, offset));
        }
        return records;
    }

    /** The order key of the last intact trailer. */
    public long orderKey() {
        return orderKey;
    }

    /** The log position up to which the trailers so far prove an fsync; -1 without one. */
    public long syncedUpTo() {
        return syncedUpTo;
    }

    private void passTrailer(RecordHeader record, long offset) throws IOException {
        BatchTrailer trailer = window.trailer(record, offset);
        if (trailer != null) {
            orderKey = trailer.orderKey();
        }
        syncedUpTo = Math.max(syncedUpTo, record.term());
        ended = record.kind() == RecordHeader.SEAL;
        if (doubtFrom >= 0 && syncedUpTo > header.start() + doubtFrom) {
            corrupt(doubtFrom, doubtTo);
            doubtFrom = -1;
        }
    }

    private void skipUnreadable() throws IOException {
        long from = at;
        do {
            at = window.nextCandidate(at);
        } while (at < window.size() && window.header(at) == null);
        if (at >= window.size()) {
            ended = true;
            long zeroes = Math.max(SegmentHeader.BYTES, window.size() - Segment.LAST_ZEROES);
            if (finished || window.size() < from + Segment.LAST_ZEROES || window.anything(zeroes, window.size())) {
                gaps.accept("segment " + Segment.name(header.start()) + " is truncated or corrupt from byte " + from
                        + " on");
            }
        } else if (finished) {
            corrupt(from, at);
        } else {
            doubtFrom = doubtFrom < 0 ? from : doubtFrom;
            doubtTo = at;
        }
    }

    private void corrupt(long from, long to) {
        gaps.accept("segment " + Segment.name(header.start()) + " is corrupt between bytes " + from + " and " + to);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
