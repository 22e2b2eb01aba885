package io.raftmq.store.commitlog.disk;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A file's channel past the page cache (O_DIRECT), opened when there is something for it: many files never have. */
public final class DirectWrites implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DirectWrites.class);
    private static final String PROBE = "direct.probe";

    private final Path path;
    private final int block;
    private volatile @Nullable FileChannel channel;
    private boolean closed;

    DirectWrites(Path path, int block) {
        this.path = path;
        this.block = block;
    }

    /** The size of the blocks that the directory's file system takes past the page cache; 1 if it takes none. */
    public static int block(Path directory) throws IOException {
        if (Libc.WINDOWS) {
            return 1; // the log mixes direct and cached I/O on one file, which is untested there
        }
        Path probe = directory.resolve(PROBE);
        try (FileChannel taken = FileChannel.open(
                probe, StandardOpenOption.CREATE, StandardOpenOption.WRITE, ExtendedOpenOption.DIRECT)) {
            long block = Files.getFileStore(directory).getBlockSize();
            if (Long.bitCount(block) != 1 || block > Blocks.LARGEST) {
                return 1;
            }
            // Some file systems open such a file and refuse to write it.
            taken.write(Blocks.allocate((int) block, (int) block), 0);
            return (int) block;
        } catch (IOException | UnsupportedOperationException refused) {
            LOG.info("log: {} does not support direct I/O ({}); using the page cache", directory, refused.toString());
            return 1;
        } finally {
            Files.deleteIfExists(probe);
        }
    }

    /** The channel for this write, or null if it is none of whole blocks. */
    @Nullable
    FileChannel channelFor(ByteBuffer bytes, long position) throws IOException {
        return block > 1 && Blocks.areWhole(bytes, position, block) ? channel() : null;
    }

    private FileChannel channel() throws IOException {
        FileChannel open = channel;
        return open != null ? open : open();
    }

    private synchronized FileChannel open() throws IOException {
        FileChannel open = channel;
        if (open == null) {
            if (closed) {
                throw new ClosedChannelException();
            }
            open = FileChannel.open(path, StandardOpenOption.WRITE, ExtendedOpenOption.DIRECT);
            channel = open;
        }
        return open;
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        FileChannel open = channel;
        if (open != null) {
            open.close();
        }
    }
}
