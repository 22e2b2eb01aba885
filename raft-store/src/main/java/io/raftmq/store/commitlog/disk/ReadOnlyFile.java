package io.raftmq.store.commitlog.disk;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A file that is opened for reading alone, so it may lie on a read-only file system. */
public final class ReadOnlyFile implements DiskFile {
    private final FileChannel channel;

    public ReadOnlyFile(Path path) throws IOException {
        channel = FileChannel.open(path, StandardOpenOption.READ);
    }

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    @Override
    public void read(ByteBuffer into, long position) throws IOException {
        for (long at = position; into.hasRemaining(); ) {
            int read = channel.read(into, at);
            if (read < 0) {
                throw new EOFException("the file ends at byte " + at);
            }
            at += read;
        }
    }

    @Override
    public int readPastTheCache(ByteBuffer into, long position) {
        throw new UnsupportedOperationException("the file is not open for direct I/O");
    }

    @Override
    public void write(ByteBuffer from, long position) {
        throw new NonWritableChannelException();
    }

    @Override
    public boolean reserve(long from, long to) {
        throw new NonWritableChannelException();
    }

    @Override
    public void force() {
        throw new NonWritableChannelException();
    }

    @Override
    public void truncate(long size) {
        throw new NonWritableChannelException();
    }

    @Override
    public FileChannel channel() {
        return channel;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
