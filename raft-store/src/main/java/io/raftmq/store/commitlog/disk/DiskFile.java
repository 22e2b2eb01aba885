package io.raftmq.store.commitlog.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.List;

/** One open file of a {@link Disk}. Reads and writes are by position and may overlap in time. */
public interface DiskFile extends AutoCloseable {
    long size() throws IOException;

    /** Fills {@code into}, or throws {@link java.io.EOFException}. */
    void read(ByteBuffer into, long position) throws IOException;

    /**
     * Reads whole blocks ({@link Blocks#areWhole}) from the disk itself.
     *
     * @return how many bytes; fewer than there is room for where the file ends
     */
    int readPastTheCache(ByteBuffer into, long position) throws IOException;

    /** A hint: these bytes are read next, and not those behind them. */
    default void willNeed(List<FileRange> ranges) {}

    /** Writes all that remains in {@code from}. */
    void write(ByteBuffer from, long position) throws IOException;

    /**
     * Makes the file reach to {@code to} without writing: what is new reads as zeroes, and there is room for what will be written.
     *
     * @param from the file's end
     * @return false if the file system cannot do that; nothing has changed then
     */
    boolean reserve(long from, long to) throws IOException;

    /** Returns when everything written is on the disk. */
    void force() throws IOException;

    void truncate(long size) throws IOException;

    /** For transfers to sockets. */
    FileChannel channel();

    @Override
    void close() throws IOException;
}
