package io.raftmq.store.transport.frame;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Cuts a stream of bytes into frames. A small frame is copied. Another that lies whole in what came from the socket, and is a fair part of it, is taken
 * as a slice; otherwise one buffer of exactly its length is allocated, once its header has been checked, and each byte is copied into
 * it once. It grows as bytes come, so that a header alone makes nobody allocate a large body. It lies on the heap, where a
 * payload can be a view of it: Protobuf copies what does not.
 *
 * <p>Not thread-safe: belongs to its connection's event loop.
 */
public final class FrameAssembler implements AutoCloseable {
    /** What is allocated at once on the strength of a header alone. */
    private static final int FIRST_ALLOCATION = 1024 * 1024;
    /** A frame that is a smaller part of the socket's buffer is no slice of it, lest it keeps all of that while it waits in a lane. */
    private static final int SMALLEST_SHARE = 16;

    /** Up to this length a copy into a new array costs less than a pooled buffer or a slice. */
    private static final int MAX_UNPOOLED = 2 << 10;

    private final ByteBufAllocator allocator;
    private final Consumer<Frame> sink;
    private int maxBody;
    private @Nullable ByteBuf partial;
    private int partialLength;

    /**
     * @param maxBody the longest body taken until {@link #allowBodies} says otherwise
     * @param sink is given each frame, and releases it
     */
    public FrameAssembler(ByteBufAllocator allocator, int maxBody, Consumer<Frame> sink) {
        this.allocator = allocator;
        this.maxBody = maxBody;
        this.sink = sink;
    }

    /** Changes the longest body taken, once the other side has said who it is. */
    public void allowBodies(int newMaxBody) {
        this.maxBody = newMaxBody;
    }

    /**
     * Takes what came from the socket; the caller keeps its reference.
     *
     * @throws FrameException if it is not a valid frame; the stream is then of no further use
     */
    public void accept(ByteBuf in) {
        while (in.isReadable()) {
            if (partial != null) {
                fill(partial, in);
            } else if (!takeWhole(in)) {
                startPartial(in);
            }
        }
    }

    private boolean takeWhole(ByteBuf in) {
        if (in.readableBytes() < FrameHeader.LENGTH) {
            return false;
        }
        int start = in.readerIndex();
        FrameHeader header = FrameHeader.read(in, maxBody);
        int end = start + FrameHeader.LENGTH + header.bodyLength();
        if (end <= in.writerIndex() && end - start <= MAX_UNPOOLED) {
            byte[] copy = new byte[end - start];
            in.getBytes(start, copy).readerIndex(end);
            deliver(Unpooled.wrappedBuffer(copy), header);
            return true;
        }
        if (end > in.writerIndex() || end - start < in.capacity() / SMALLEST_SHARE) {
            in.readerIndex(start);
            return false;
        }
        ByteBuf whole = in.retainedSlice(start, end - start);
        in.readerIndex(end);
        deliver(whole, header);
        return true;
    }

    private void startPartial(ByteBuf in) {
        partialLength = FrameHeader.LENGTH;
        if (in.readableBytes() >= FrameHeader.LENGTH) {
            partialLength += FrameHeader.read(in.duplicate(), maxBody).bodyLength();
        }
        partial = allocator.heapBuffer(Math.min(FIRST_ALLOCATION, partialLength));
    }

    private void fill(ByteBuf frame, ByteBuf in) {
        boolean headerWasKnown = partialLength > FrameHeader.LENGTH;
        int missing = partialLength - frame.readableBytes();
        frame.writeBytes(in, Math.min(missing, in.readableBytes()));
        if (frame.readableBytes() < partialLength) {
            return;
        }
        FrameHeader header = FrameHeader.read(frame.duplicate(), maxBody);
        if (!headerWasKnown && header.bodyLength() > 0) {
            partialLength = FrameHeader.LENGTH + header.bodyLength();
            frame.ensureWritable(Math.min(header.bodyLength(), FIRST_ALLOCATION));
            return;
        }
        partial = null;
        deliver(frame, header);
    }

    private void deliver(ByteBuf whole, FrameHeader header) {
        if (FrameChecksum.of(whole, whole.readerIndex()) != header.crc()) {
            whole.release();
            throw new FrameException("a frame's CRC32C does not match: it was corrupted in transit");
        }
        whole.skipBytes(FrameHeader.LENGTH);
        sink.accept(new Frame(header, whole));
    }

    /** Releases an unfinished frame. */
    @Override
    public void close() {
        if (partial != null) {
            partial.release();
            partial = null;
        }
    }
}
