package io.raftmq.store.commitlog;

import io.raftmq.store.commitlog.disk.Blocks;
import io.raftmq.store.commitlog.disk.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.function.LongConsumer;

/**
 * A read-only view of a file for sequential checks: it reads what the disk has, past the page cache where the disk allows it, a
 * window at a time. Not thread-safe; does not own the file.
 */
final class UncachedFile implements DiskFile {
    private final DiskFile file;
    private final int block;
    private final ByteBuffer window;
    private final LongConsumer bytesRead;
    private long windowStart;

    /**
     * @param block {@link io.raftmq.store.commitlog.disk.Disk#block}
     * @param window from {@link Blocks#allocate}, whole blocks
     * @param bytesRead told after each read from the disk; may block to limit the rate
     */
    UncachedFile(DiskFile file, int block, ByteBuffer window, LongConsumer bytesRead) {
        this.file = file;
        this.block = block;
        this.window = window.limit(0);
        this.bytesRead = bytesRead;
    }

    @Override
    public long size() throws IOException {
        return file.size();
    }

    @Override
    public void read(ByteBuffer into, long position) throws IOException {
        long at = position;
        while (into.hasRemaining()) {
            if (at < windowStart || at >= windowStart + window.limit()) {
                load(at);
            }
            int from = (int) (at - windowStart);
            int length = Math.min(into.remaining(), window.limit() - from);
            into.put(window.slice(from, length));
            at += length;
        }
    }

    private void load(long at) throws IOException {
        windowStart = Blocks.down(at, block);
        int length = 0;
        try {
            if (block > 1) {
                length = file.readPastTheCache(window.clear(), windowStart);
            } else {
                file.read(window.clear().limit((int) Math.min(window.capacity(), Math.max(0, size() - at))), at);
                length = window.limit();
            }
        } finally {
            window.limit(length);
        }
        if (at >= windowStart + length) {
            throw new EOFException("no data at position " + at);
        }
        bytesRead.accept(length);
    }

    @Override
    public int readPastTheCache(ByteBuffer into, long position) throws IOException {
        return file.readPastTheCache(into, position);
    }

    @Override
    public void write(ByteBuffer from, long position) {
        throw readOnly();
    }

    @Override
    public boolean reserve(long from, long to) {
        throw readOnly();
    }

    @Override
    public void force() {
        throw readOnly();
    }

    @Override
    public void truncate(long size) {
        throw readOnly();
    }

    @Override
    public FileChannel channel() {
        throw readOnly();
    }

    @Override
    public void close() {}

    private static UnsupportedOperationException readOnly() {
        return new UnsupportedOperationException("this view is read-only");
    }
}
