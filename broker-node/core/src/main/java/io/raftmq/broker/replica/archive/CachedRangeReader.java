package io.raftmq.broker.replica.archive;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.ReferenceCounted;
import io.raftmq.broker.api.LentBuffer;
import io.raftmq.broker.api.SliceRegion;
import io.raftmq.client.wire.BackupEntry;
import io.raftmq.store.LentPayload;
import io.raftmq.store.LogSlice;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Reads parts of the entries of a cached range, which stays pinned until this reader and its slices are closed. Blocks. Not thread-safe. */
public final class CachedRangeReader implements AutoCloseable {
    private static final long VERIFIED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final CachedRange cached;
    private final @Nullable FileChannel channel;
    private final Window positions = new Window(4 << 10);
    private final Window entries = new Window(64 << 10);
    private final AtomicInteger users = new AtomicInteger(1);

    public CachedRangeReader(CachedRange pinned) throws IOException {
        this.channel = pinned.file == null ? null : FileChannel.open(pinned.file);
        this.cached = pinned.pin();
    }

    public CachedRange range() {
        return cached;
    }

    /** Whether more slices, which slow sockets hold for long, could leave other readers without cache space. */
    public boolean isSpaceScarce() {
        return cached.cache.isMostlyPinned(cached);
    }

    /** Whether the range was verified and written so recently that it can be sent unchecked, from the page cache. */
    public boolean isFresh() {
        return cached.cache.scheduler().nanoTime() - cached.loadedNanos < VERIFIED_NANOS;
    }

    /** Part of an entry's payload, valid until the next call. */
    public ByteBuffer read(long index, int offset, int length) throws IOException {
        return entries.read(locate(index, offset, length), length);
    }

    /** Part of an entry's payload for a response, without a copy. */
    public ReferenceCounted slice(long index, int offset, int length) throws IOException {
        int start = locate(index, offset, length);
        ReferenceCounted slice = channel == null
                ? new LentBuffer(new Lent(entries.read(start, length), this))
                : new SliceRegion(new Slice(channel, start, length, this), 0, length);
        users.incrementAndGet();
        return slice;
    }

    private int locate(long index, int offset, int length) throws IOException {
        int at = Integer.BYTES * Math.toIntExact(index - cached.firstIndex());
        ByteBuffer bounds = positions.read(cached.range.bytes() + at, 2 * Integer.BYTES);
        long start = Integer.toUnsignedLong(bounds.getInt(0)) + BackupEntry.HEADER_BYTES + offset;
        if (start + length > Math.min(bounds.getInt(Integer.BYTES), cached.range.bytes())) {
            throw new EOFException("entry " + index + " ends before the batch does");
        }
        return (int) start;
    }

    @Override
    public void close() {
        positions.release();
        entries.release();
        leave();
    }

    private void leave() {
        if (users.decrementAndGet() > 0) {
            return;
        }
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            cached.unpin();
        }
    }

    private record Lent(ByteBuffer bytes, CachedRangeReader reader) implements LentPayload {
        @Override
        public void close() {
            reader.leave();
        }
    }

    private record Slice(FileChannel channel, long position, int length, CachedRangeReader reader) implements LogSlice {
        @Override
        public void load(int offset, int bytes) {
            // A range that is not fresh is read for its CRC first, which loads it.
        }

        @Override
        public void close() {
            reader.leave();
        }
    }

    /** Buffers part of the file, so that small neighbours take one system call. */
    private final class Window {
        private final int minBytes;
        private @Nullable ByteBuf buffer;
        private int start;

        Window(int minBytes) {
            this.minBytes = minBytes;
        }

        ByteBuffer read(int from, int length) throws IOException {
            if (cached.buffer != null) {
                return cached.buffer.nioBuffer(from, length);
            }
            ByteBuf bytes = buffer;
            if (bytes == null || from < start || from + length > start + bytes.writerIndex()) {
                release();
                bytes = PooledByteBufAllocator.DEFAULT.directBuffer(Math.max(minBytes, length));
                buffer = bytes;
                start = from;
                while (bytes.writerIndex() < length) {
                    if (bytes.writeBytes(channel, (long) from + bytes.writerIndex(), bytes.writableBytes()) < 0) {
                        throw new EOFException(cached.file + " is truncated");
                    }
                }
            }
            return bytes.nioBuffer(from - start, length);
        }

        void release() {
            if (buffer != null) {
                buffer.release();
                buffer = null;
            }
        }
    }
}
