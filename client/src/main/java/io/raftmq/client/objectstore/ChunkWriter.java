package io.raftmq.client.objectstore;

import io.raftmq.client.wire.BackupEntry;
import io.raftmq.client.wire.proto.BackupChunk;
import java.nio.ByteBuffer;

/** Builds chunks of log entries in one reusable buffer, and copies each entry once. */
public final class ChunkWriter {
    private final int capacity;
    private ByteBuffer out;
    private int count;
    private long lastIndex;
    private long lastTerm;

    /** @param capacity the size of a full chunk */
    public ChunkWriter(int capacity) {
        this.capacity = capacity;
        out = ByteBuffer.allocate(capacity);
        reset();
    }

    /** Begins another chunk, which overwrites the last. */
    public void reset() {
        out = out.capacity() == capacity ? out.clear() : ByteBuffer.allocate(capacity);
        out.position(ChunkFormat.HEADER_BYTES);
        count = 0;
    }

    /** Adds the next entry, or returns false if it does not fit. The first always fits. */
    public boolean add(BackupEntry entry) {
        int needed = size() + ChunkFormat.size(entry);
        if (needed > capacity) {
            if (count > 0) {
                return false;
            }
            out = ByteBuffer.allocate(needed).position(out.position());
        }
        entry.writeTo(out);
        count++;
        lastIndex = entry.index();
        lastTerm = entry.term();
        return true;
    }

    /** The size that the chunk would have if it were finished now. */
    public int size() {
        return out.position() + Integer.BYTES * count;
    }

    public long lastIndex() {
        return lastIndex;
    }

    /** Returns a chunk for the archive. Its content is the start of this writer's array, and valid until {@link #reset}. */
    public ChunkFormat.Encoded finish(ChunkFormat format) {
        return finish(format, ChunkFormat.ARCHIVE);
    }

    ChunkFormat.Encoded finish(ChunkFormat format, int kind) {
        long firstIndex = lastIndex - count + 1;
        format.header(out.duplicate().position(0), kind, firstIndex, count);
        int at = ChunkFormat.HEADER_BYTES;
        for (int i = 0; i < count; i++) {
            out.putInt(at);
            at = ChunkFormat.entryEnd(out, at);
        }
        return ChunkFormat.encoded(
                out,
                BackupChunk.newBuilder()
                        .setFirstIndex(firstIndex)
                        .setLastIndex(lastIndex)
                        .setLastTerm(lastTerm));
    }
}
