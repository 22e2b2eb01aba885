package io.raftmq.broker.api;

import io.netty.buffer.ByteBuf;
import io.netty.channel.DefaultFileRegion;
import io.raftmq.store.LogSlice;
import java.io.EOFException;
import java.io.IOException;

/**
 * Part of a log entry, sent from its segment to the socket without passing through this process's memory. The segment's
 * channel is shared and stays open; the slice, which keeps the segment from being deleted, is closed once all was sent.
 */
public final class SliceRegion extends DefaultFileRegion {
    private final LogSlice slice;
    private final int offset;

    /**
     * A part of {@code slice}, which this region closes when it is released.
     *
     * @param offset where the part begins within the slice, bytes
     * @param length bytes of the part
     */
    public SliceRegion(LogSlice slice, int offset, int length) {
        super(slice.channel(), slice.position() + offset, length);
        if (offset < 0 || length < 0 || offset > slice.length() - length) {
            throw new IllegalArgumentException(offset + " + " + length + " is beyond the slice's " + slice.length());
        }
        this.slice = slice;
        this.offset = offset;
    }

    /** Appends bytes of this region to the buffer, which has room for them; from where the file's system has them, as a transfer would. */
    public void read(long from, ByteBuf into, int length) throws IOException {
        long start = slice.position() + offset + from;
        for (int done = 0; done < length; ) {
            int read = into.writeBytes(slice.channel(), start + done, length - done);
            if (read < 0) {
                throw new EOFException("the segment ends within an entry");
            }
            done += read;
        }
    }

    @Override
    protected void deallocate() {
        slice.close();
    }
}
