package io.raftmq.client.consumer;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * How much the partitions of one consumer ask for. Long answers cost a node less for each byte, but only while it need not hold
 * many of them at once: so the partitions share what is on its way. They share what waits to be polled as well, for that is on
 * the application's heap. Thread-safe.
 */
final class ReadAhead {
    private static final int SHARED_BYTES = 16 << 20;
    /** Shorter answers cost more, however many partitions there are. */
    private static final int LEAST_SHARE = 1 << 20;
    /** More partitions share what so many may read ahead. */
    private static final int FULL_SHARES = 8;

    private final int fetchBytes;
    private final long prefetchBytes;
    private final AtomicInteger partitions = new AtomicInteger();

    /**
     * @param fetchBytes that one request asks for at most
     * @param prefetchBytes that may wait to be polled, for each of a few partitions
     */
    ReadAhead(int fetchBytes, long prefetchBytes) {
        this.fetchBytes = fetchBytes;
        this.prefetchBytes = prefetchBytes;
    }

    void partitionCame() {
        partitions.incrementAndGet();
    }

    void partitionLeft() {
        partitions.decrementAndGet();
    }

    /** Whether a partition of which so many bytes wait to be polled asks for no more. One that has nothing always asks. */
    boolean isFull(long bytesAhead) {
        return bytesAhead >= Math.max(1, share());
    }

    private long share() {
        int sharing = partitions.get();
        return sharing <= FULL_SHARES ? prefetchBytes : prefetchBytes / sharing * FULL_SHARES;
    }

    /** The uncompressed bytes after which a poll takes no more of one partition: as much as it could hold without compression. */
    long pollBytes() {
        return Math.max(LEAST_SHARE, Math.min(share(), Integer.MAX_VALUE) + requestBytes());
    }

    /** What the next request of a partition that came and has not left asks for. */
    int requestBytes() {
        return Math.min(fetchBytes, Math.max(LEAST_SHARE, SHARED_BYTES / Math.max(1, partitions.get())));
    }
}
