package io.raftmq.broker.replica.archive;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The cache's directory. Its files are not fsynced, and never used after a restart. Thread-safe. */
final class CacheFiles {
    private static final Logger LOG = LoggerFactory.getLogger(CacheFiles.class);

    /** The JDK keeps a direct buffer as large as a thread's largest write. */
    private static final int WRITE_BYTES = 256 << 10;

    private final Path directory;

    /** Emptied before each write, so it never exceeds what the cache held. */
    private final Queue<Path> evicted = new ConcurrentLinkedQueue<>();

    CacheFiles(Path directory) {
        this.directory = directory;
    }

    Path write(ByteBuffer... parts) throws IOException {
        deleteEvicted();
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
        }
        Path file = Files.createTempFile(directory, "range-", "");
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE)) {
            for (ByteBuffer part : parts) {
                for (int at = 0; at < part.limit(); ) {
                    at += out.write(part.slice(at, Math.min(WRITE_BYTES, part.limit() - at)));
                }
            }
            return file;
        } catch (IOException | OutOfMemoryError e) {
            delete(file);
            throw e;
        }
    }

    /** Does not block. */
    void evict(Path file) {
        evicted.add(file);
    }

    synchronized void deleteEvicted() {
        for (Path file = evicted.poll(); file != null; file = evicted.poll()) {
            delete(file);
        }
    }

    void deleteAll() {
        if (Files.isDirectory(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                files.filter(file -> file.getFileName().toString().startsWith("range-"))
                        .forEach(CacheFiles::delete);
            } catch (IOException e) {
                LOG.warn("cannot empty the tier cache {}: {}", directory, e.toString());
            }
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("cannot delete {} from the tier cache: {}", file, e.toString());
        }
    }
}
