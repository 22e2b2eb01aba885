package io.raftmq.store.commitlog.write;

import io.raftmq.store.commitlog.disk.Blocks;
import io.raftmq.store.commitlog.segment.RecordHeader;
import io.raftmq.store.commitlog.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The one direct buffer that gathers a batch, so that many records make few writes. It writes whole blocks of the disk:
 * in front stands what the file has of the first one already, behind the end zeroes, as the file has them. Used by
 * whoever holds the {@link WriteCombiner}.
 */
public final class WriteBuffer {
    private final int block;
    private final byte[] padding;
    private final ByteBuffer buffer;
    private @Nullable Segment segment;
    /** Where in the segment the buffer's first byte lies: where a block starts. */
    private long start;

    /** @param block {@link io.raftmq.store.commitlog.disk.Disk#block} */
    public WriteBuffer(int capacity, int block) {
        this.block = block;
        this.padding = new byte[Math.max(Long.BYTES, block)];
        this.buffer = Blocks.allocate(Math.max(2 * block, (int) Blocks.up(capacity, block)), block);
    }

    /** Takes a header for the record at {@code offset}; answers its checksum. */
    int put(RecordHeader header, Segment to, long offset) throws IOException {
        if (to != segment || start + buffer.position() != offset) {
            turnTo(to, offset);
        }
        if (buffer.remaining() < RecordHeader.BYTES) {
            flush();
        }
        return header.encode(buffer, to.header().salt(), offset);
    }

    /** Takes the payload of the header before, and its padding. */
    void put(ByteBuffer payload) throws IOException {
        ByteBuffer rest = payload.duplicate();
        int length = rest.remaining();
        while (rest.hasRemaining()) {
            if (!buffer.hasRemaining()) {
                flush();
            }
            int chunk = Math.min(buffer.remaining(), rest.remaining());
            int limit = rest.limit();
            buffer.put(rest.limit(rest.position() + chunk));
            rest.limit(limit);
        }
        int gap = (int) (RecordHeader.pad(length) - length);
        if (buffer.remaining() < gap) {
            flush();
        }
        buffer.put(padding, 0, gap);
    }

    /** Writes what was gathered. The last block is kept for what comes behind, unless it is full. */
    void flush() throws IOException {
        Segment to = segment;
        if (to == null) {
            return;
        }
        int length = buffer.position();
        int whole = (int) Blocks.down(length, block);
        int padded = (int) Blocks.up(length, block);
        // A file that does not end with a block's end takes its last one as it is.
        int end = start + padded <= to.allocated() ? padded : length;
        buffer.put(padding, 0, end - length);
        to.file().write(buffer.flip(), start);
        buffer.clear();
        buffer.put(0, buffer, whole, length - whole).position(length - whole);
        start += whole;
    }

    private void turnTo(Segment to, long offset) throws IOException {
        segment = to;
        start = Blocks.down(offset, block);
        buffer.clear().limit((int) (offset - start));
        if (buffer.hasRemaining()) {
            to.read(buffer, start);
        }
        buffer.limit(buffer.capacity());
    }
}
