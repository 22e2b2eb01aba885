package io.raftmq.store.commitlog.disk;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * A file of the file system. Readers have a channel of their own: the JDK closes a channel under whom it interrupts, and
 * a reader's interrupt must not close what the writer syncs.
 */
final class RealFile implements DiskFile {
    private final Path path;
    private final FileChannel writer;
    private final DirectWrites direct;
    private final Object reopening = new Object();
    private volatile FileChannel reader;
    private volatile boolean closed;

    /** @param block {@link Disk#block} */
    RealFile(Path path, FileChannel writer, int block) throws IOException {
        this.path = path;
        this.writer = writer;
        this.direct = new DirectWrites(path, block);
        this.reader = FileChannel.open(path, StandardOpenOption.READ);
    }

    @Override
    public long size() throws IOException {
        return writer.size();
    }

    @Override
    public void read(ByteBuffer into, long position) throws IOException {
        int start = into.position();
        boolean interrupted = false;
        try {
            while (true) {
                FileChannel channel = reader;
                try {
                    fill(channel, into, position);
                    return;
                } catch (ClosedByInterruptException mine) {
                    interrupted |= Thread.interrupted();
                    reopen(channel);
                } catch (ClosedChannelException anothers) {
                    reopen(channel);
                }
                into.position(start);
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static void fill(FileChannel channel, ByteBuffer into, long position) throws IOException {
        long at = position;
        while (into.hasRemaining()) {
            int n = channel.read(into, at);
            if (n < 0) {
                throw new EOFException("no data at position " + at);
            }
            at += n;
        }
    }

    private void reopen(FileChannel broken) throws IOException {
        synchronized (reopening) {
            if (closed) {
                throw new ClosedChannelException();
            }
            if (reader == broken) {
                reader = FileChannel.open(path, StandardOpenOption.READ);
            }
        }
    }

    /** By a channel of its own, which costs little beside the disk: none stays open for a segment that was read once. */
    @Override
    public int readPastTheCache(ByteBuffer into, long position) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, ExtendedOpenOption.DIRECT)) {
            return Math.max(0, channel.read(into, position));
        }
    }

    @Override
    public void willNeed(List<FileRange> ranges) {
        FileCalls.willNeed(path, ranges);
    }

    @Override
    public void write(ByteBuffer from, long position) throws IOException {
        long at = position;
        while (from.hasRemaining()) {
            FileChannel pastTheCache = direct.channelFor(from, at);
            at += (pastTheCache == null ? writer : pastTheCache).write(from, at);
        }
    }

    @Override
    public boolean reserve(long from, long to) throws IOException {
        return FileCalls.extend(path, from, to);
    }

    @Override
    public void force() throws IOException {
        writer.force(false);
    }

    @Override
    public void truncate(long size) throws IOException {
        writer.truncate(size);
    }

    @Override
    public FileChannel channel() {
        return reader;
    }

    @Override
    public void close() throws IOException {
        synchronized (reopening) {
            closed = true;
            reader.close();
        }
        direct.close();
        writer.close();
    }
}
