package io.raftmq.client.claim;

/** How many keys a consumer may claim ahead: as many as it has processed in the last 100 to 200 ms. Not thread-safe. */
final class ClaimWindow {
    static final int MAX_SIZE = 4_096;
    private static final long PERIOD_NANOS = 100_000_000;

    private long periodStartNanos;
    private int current;
    private int previous;

    ClaimWindow(long nowNanos) {
        periodStartNanos = nowNanos;
    }

    void processed(long nowNanos) {
        advance(nowNanos);
        current++;
    }

    int size(long nowNanos) {
        advance(nowNanos);
        return Math.min(MAX_SIZE, current + previous);
    }

    private void advance(long nowNanos) {
        long periods = (nowNanos - periodStartNanos) / PERIOD_NANOS;
        if (periods > 0) {
            previous = periods == 1 ? current : 0;
            current = 0;
            periodStartNanos += periods * PERIOD_NANOS;
        }
    }
}
