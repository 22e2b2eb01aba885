package io.raftmq.store.commitlog.read;

import io.raftmq.store.LogSlice;
import io.raftmq.store.commitlog.disk.PageCache;
import io.raftmq.store.commitlog.segment.Segment;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.concurrent.atomic.AtomicBoolean;

/** A slice that keeps its segment's file until it is closed. */
final class HeldSlice implements LogSlice {
    private final Segment segment;
    private final long position;
    private final int length;
    private final boolean atHand;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** @param atHand whether all of it was read from the disk just now */
    HeldSlice(Segment segment, long position, int length, boolean atHand) {
        this.segment = segment;
        this.position = position;
        this.length = length;
        this.atHand = atHand;
    }

    @Override
    public FileChannel channel() {
        return segment.file().channel();
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public int length() {
        return length;
    }

    @Override
    public void load(int offset, int bytes) throws IOException {
        if (!atHand) {
            PageCache.load(channel(), position + offset, bytes);
        }
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            segment.release();
        }
    }
}
