package io.raftmq.store.state;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads RocksDB's native library and deletes the unpacked file at once; the mapping outlives it. RocksDB itself deletes the file
 * only when the JVM exits normally, so each kill or fatal fault would leave a copy behind.
 */
final class NativeLibrary {
    private static final Logger LOG = LoggerFactory.getLogger(NativeLibrary.class);
    /** RocksDB's own variable, for a temporary directory that is mounted noexec. */
    private static final String DIRECTORY_VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

    private static boolean loaded;

    private NativeLibrary() {}

    static synchronized void load() {
        if (loaded) {
            return;
        }
        String chosen = System.getenv(DIRECTORY_VARIABLE);
        Path parent = Path.of(chosen == null || chosen.isEmpty() ? System.getProperty("java.io.tmpdir") : chosen);
        try {
            Path directory = Files.createTempDirectory(parent, "raftmq-rocksdb");
            try {
                NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
                RocksDB.loadLibrary();
            } finally {
                delete(directory);
            }
        } catch (IOException e) {
            // Not an I/O error of the store: the exit code stays that of a fault of the environment.
            throw new LinkageError(
                    "RocksDB's native library cannot be unpacked into " + parent + " (" + e + "): set "
                            + DIRECTORY_VARIABLE + " to a writable directory",
                    e);
        }
        loaded = true;
    }

    private static void delete(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
            Files.delete(directory);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("the unpacked copy of RocksDB's library in {} cannot be deleted: {}", directory, e.toString());
        }
    }
}
