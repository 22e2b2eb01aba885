package io.raftmq.broker.replica.tier;

/** A schedule whose intervals double. Listings cost money, and find the most soon after a change. It is due at once. */
final class Backoff {
    private final long firstMs;
    private final long maxMs;
    private long intervalMs;
    private long dueMs = Long.MIN_VALUE;

    Backoff(long firstMs, long maxMs) {
        this.firstMs = firstMs;
        this.maxMs = maxMs;
    }

    boolean isDue(long nowMs) {
        return nowMs >= dueMs;
    }

    void done(long nowMs) {
        intervalMs = Math.min(maxMs, Math.max(firstMs, 2 * intervalMs));
        dueMs = nowMs + intervalMs;
    }
}
