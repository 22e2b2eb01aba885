package io.raftmq.store.commitlog.segment;

import io.raftmq.store.commitlog.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads a segment from front to back through one buffer, and verifies what it meets. */
public final class ScanWindow {
    private static final int CAPACITY = 1 << 20;
    private static final int ALIGNMENT = 8;
    private static final byte[] ZEROES = new byte[4096];

    private final SegmentHeader segment;
    private final DiskFile file;
    private final long size;
    private final ByteBuffer buffer;
    private long from;

    public ScanWindow(SegmentHeader segment, DiskFile file, long size) {
        this.segment = segment;
        this.file = file;
        this.size = size;
        this.buffer = ByteBuffer.allocate((int) Math.min(CAPACITY, size));
        this.buffer.limit(0);
    }

    public long size() {
        return size;
    }

    /** The record header at {@code offset}, if it is intact and its record ends within the file. */
    public @Nullable RecordHeader header(long offset) throws IOException {
        RecordHeader header = any(offset);
        return header == null || header.type() == RecordHeader.FENCE ? null : header;
    }

    /** Whether the log has not come to {@code offset}, as {@link Fences} have it. */
    boolean isFence(long offset) throws IOException {
        RecordHeader header = any(offset);
        return header != null && header.type() == RecordHeader.FENCE;
    }

    private @Nullable RecordHeader any(long offset) throws IOException {
        if (offset + RecordHeader.BYTES > size) {
            return null;
        }
        RecordHeader header = RecordHeader.decode(buffer, load(offset, RecordHeader.BYTES), segment.salt(), offset);
        return header == null || header.length() < 0 || offset + header.size() > size ? null : header;
    }

    /** What looks like a record header at {@code offset}, whatever the salt. */
    @Nullable
    RecordHeader unverified(long offset) throws IOException {
        if (offset + RecordHeader.BYTES > size) {
            return null;
        }
        int at = load(offset, RecordHeader.BYTES);
        RecordHeader header = RecordHeader.hasMagic(buffer, at) ? RecordHeader.unverified(buffer, at) : null;
        return header == null || header.length() < 0 || offset + header.size() > size ? null : header;
    }

    int mask(long offset) throws IOException {
        return RecordHeader.mask(buffer, load(offset, RecordHeader.BYTES));
    }

    public boolean payloadIntact(RecordHeader header, long offset) throws IOException {
        CRC32C crc = new CRC32C();
        long at = offset + RecordHeader.BYTES;
        long end = at + header.length();
        while (at < end) {
            // What the buffer has comes first, so that no byte is read twice.
            long buffered = at < from ? 0 : from + buffer.limit() - at;
            int chunk = (int) Math.min(end - at, buffered > 0 ? buffered : buffer.capacity());
            crc.update(buffer.array(), load(at, chunk), chunk);
            at += chunk;
        }
        return (int) crc.getValue() == header.payloadCrc();
    }

    /** The trailer whose header was found at {@code offset}, if its payload is intact. */
    @Nullable
    BatchTrailer trailer(RecordHeader header, long offset) throws IOException {
        if (header.length() > buffer.capacity() || !payloadIntact(header, offset)) {
            return null;
        }
        int at = load(offset + RecordHeader.BYTES, header.length());
        return BatchTrailer.decode(header, buffer.slice(at, header.length()));
    }

    /** Whether anything but zeroes lies in [from, to). */
    public boolean anything(long start, long to) throws IOException {
        for (long at = start; at < to; ) {
            int chunk = (int) Math.min(to - at, buffer.capacity());
            if (leadingZeroes(load(at, chunk), chunk) < chunk) {
                return true;
            }
            at += chunk;
        }
        return false;
    }

    /** The next offset at which a header may begin. None begins with a zero, so this skips the zeroes that have been read. */
    long nextCandidate(long offset) {
        long buffered = from + buffer.limit() - offset;
        int zeroes = offset < from || buffered <= 0 ? 0 : leadingZeroes((int) (offset - from), (int) buffered);
        return offset + Math.max(ALIGNMENT, zeroes & -ALIGNMENT);
    }

    private int leadingZeroes(int at, int length) {
        byte[] bytes = buffer.array();
        int count = 0;
        while (count < length && bytes[at + count] == 0) {
            int chunk = Math.min(length - count, ZEROES.length);
            int mismatch = Arrays.mismatch(bytes, at + count, at + count + chunk, ZEROES, 0, chunk);
            count += mismatch < 0 ? chunk : mismatch;
        }
        return count;
    }

    /** Brings [offset, offset + length) into the buffer; answers where in it. */
    private int load(long offset, int length) throws IOException {
        if (offset < from || offset + length > from + buffer.limit()) {
            buffer.clear().limit((int) Math.min(buffer.capacity(), size - offset));
            file.read(buffer, offset);
            buffer.flip();
            from = offset;
        }
        return (int) (offset - from);
    }
}
