package io.raftmq.store.state;

import java.nio.file.Path;

/**
 * How to open the state.
 *
 * @param directory RocksDB's directory; created if missing
 * @param cacheBytes block cache, shared by all groups
 * @param writeBufferBytes unflushed bytes, shared by all groups
 * @param jobs threads for flushes and compactions
 */
public record StateOptions(Path directory, long cacheBytes, long writeBufferBytes, int jobs) {
    public static final int DEFAULT_JOBS = 2;

    public StateOptions(Path directory, long cacheBytes, long writeBufferBytes) {
        this(directory, cacheBytes, writeBufferBytes, DEFAULT_JOBS);
    }
}
