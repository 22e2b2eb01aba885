package io.raftmq.broker.replica.archive;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/** Direct memory for ranges. Buffers for full ranges are reused, because new pages cost more than the copy. Thread-safe. */
final class CacheBuffers {
    private final Queue<ByteBuf> spare = new ArrayBlockingQueue<>(4);
    private final int rangeBytes;
    private boolean closed;

    CacheBuffers(int rangeBytes) {
        this.rangeBytes = rangeBytes;
    }

    ByteBuf copy(ByteBuffer bytes, ByteBuffer positions) {
        int capacity = capacityFor(bytes.remaining() + positions.remaining());
        ByteBuf buffer = capacity == fullBytes() ? spare.poll() : null;
        if (buffer == null) {
            buffer = UnpooledByteBufAllocator.DEFAULT.directBuffer(capacity);
        }
        return buffer.clear().writeBytes(bytes).writeBytes(positions);
    }

    int capacityFor(int bytes) {
        return bytes > rangeBytes / 2 ? Math.max(bytes, fullBytes()) : bytes;
    }

    /** With room for the positions of entries of 256 bytes or more. */
    private int fullBytes() {
        return rangeBytes + rangeBytes / 64;
    }

    synchronized void free(ByteBuf buffer) {
        if (closed || buffer.capacity() != fullBytes() || !spare.offer(buffer)) {
            buffer.release();
        }
    }

    synchronized void close() {
        closed = true;
        for (ByteBuf buffer = spare.poll(); buffer != null; buffer = spare.poll()) {
            buffer.release();
        }
    }
}
