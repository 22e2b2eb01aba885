package io.raftmq.store.raft;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the log entries that all replicas of a node keep on the heap until they are written and applied. Thread-safe. */
final class LogCacheBudget {
    /** The node keeps as many written entries as this many groups at their own limit. */
    private static final int GROUPS = 4;

    private final long groupLimit;
    private final AtomicLong bytes = new AtomicLong();

    LogCacheBudget(long groupLimit) {
        this.groupLimit = groupLimit;
    }

    long groupLimit() {
        return groupLimit;
    }

    void add(long delta) {
        bytes.addAndGet(delta);
    }

    long bytes() {
        return bytes.get();
    }

    /** Whether entries must be evicted as soon as they are written. */
    boolean isExceeded() {
        return bytes() / GROUPS > groupLimit;
    }

    /** Whether as much again waits for the disk, so that followers accept no more entries. */
    boolean isFull() {
        return bytes() / (2 * GROUPS) > groupLimit;
    }
}
