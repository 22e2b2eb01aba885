package io.raftmq.store;

import java.io.IOException;
import java.nio.channels.FileChannel;

/**
 * The location of a record's payload in a segment. The segment is not deleted while a slice of it is open. The record's
 * CRC32C was verified when the slice was created, or at most ten seconds earlier.
 */
public interface LogSlice extends AutoCloseable {
    /** Returns the segment's channel; use positional reads only. */
    FileChannel channel();

    /** Where the payload starts in {@link #channel()}. */
    long position();

    /** The payload's length in bytes. */
    int length();

    /**
     * Loads part of the payload into the page cache, unless it was loaded recently, so that a following transfer from
     * {@link #channel()} does not wait for the disk. Blocks.
     */
    void load(int offset, int bytes) throws IOException;

    @Override
    void close();
}
