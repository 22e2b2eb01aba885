package io.raftmq.broker.replica.disk;

import io.raftmq.broker.replica.host.DiskWatch;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A file that holds the space which a start needs, for the vote journal, RocksDB's manifest and native libraries. */
public final class StartReserve {
    private static final Logger LOG = LoggerFactory.getLogger(StartReserve.class);
    private static final long MIN_BYTES = 8 << 20;
    private static final long MAX_BYTES = 32 << 20;

    private final Path file;
    private final long bytes;
    private final LongSupplier usableBytes;
    private boolean warned;

    public StartReserve(Path dataDirectory, long segmentBytes) {
        this(dataDirectory, segmentBytes, dataDirectory.resolve("store").toFile()::getUsableSpace);
    }

    StartReserve(Path dataDirectory, long segmentBytes, LongSupplier usableBytes) {
        this.file = dataDirectory.resolve("store").resolve("reserve");
        this.bytes = Math.max(MIN_BYTES, Math.min(MAX_BYTES, segmentBytes / 4));
        this.usableBytes = usableBytes;
    }

    /** To be called at a start, once the directory is locked. */
    public void releaseIfNeeded() {
        try {
            if (usableBytes.getAsLong() < bytes && Files.deleteIfExists(file)) {
                LOG.warn("disk: the file system is full; this start uses the space of {}", file);
            }
        } catch (IOException e) {
            LOG.warn("disk: {} cannot be deleted: {}", file, e.toString());
        }
    }

    /** Writes the file if it is missing and there is ample room. Its content is random, since file systems may compress. */
    void keep() {
        if (file.toFile().length() >= bytes || usableBytes.getAsLong() < DiskWatch.MIN_FREE_BYTES + bytes) {
            return;
        }
        SplittableRandom random = new SplittableRandom();
        byte[] block = new byte[64 << 10];
        long[] words = new long[block.length / Long.BYTES];
        try (OutputStream out = Files.newOutputStream(file)) {
            for (long written = 0; written < bytes; written += block.length) {
                for (int i = 0; i < words.length; i++) {
                    words[i] = random.nextLong(); // nextBytes stores single bytes, which slows a start
                }
                ByteBuffer.wrap(block).asLongBuffer().put(words);
                out.write(block);
            }
        } catch (IOException e) {
            if (!warned) {
                warned = true;
                LOG.warn(
                        "disk: {} cannot be written, so this node may not start on a full disk: {}",
                        file,
                        e.toString());
            }
        }
    }
}
