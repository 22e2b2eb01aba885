package io.raftmq.store;

import java.io.IOException;
import java.nio.channels.FileChannel;

/**
 * A record's payload where it lies in a segment. The segment is not deleted while a slice of it is open. The CRC32C of
 * the record was checked when the slice was made, or at most ten seconds before.
 */
public interface LogSlice extends AutoCloseable {
    /** The segment's channel: read it by position only. */
    FileChannel channel();

    /** Where the payload starts in {@link #channel()}. */
    long position();

    /** The payload's length in bytes. */
    int length();

    /**
     * Has the disk read a part of the payload, unless that was done just now, so that whoever sends it from {@link #channel()} next does
     * not wait. Blocks.
     */
    void load(int offset, int bytes) throws IOException;

    @Override
    void close();
}
