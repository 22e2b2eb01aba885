package io.raftmq.store.transport.net;

import java.time.Duration;

/**
 * How long a connection has been open, and silent, while its event loop was running. The time by which a periodic check is late
 * does not count, so that nodes which were paused together keep their connections. Event loop only.
 */
final class Silence {
    private final long periodNanos;
    private long checkedNanos = System.nanoTime();
    private long heardNanos = checkedNanos;
    private long silentNanos;
    private long openNanos;

    /** @param period of the calls to {@link #check} */
    Silence(Duration period) {
        periodNanos = period.toNanos();
    }

    void heard() {
        heardNanos = System.nanoTime();
        silentNanos = 0;
    }

    void check(long nowNanos) {
        long ran = Math.min(periodNanos, nowNanos - checkedNanos);
        openNanos += ran;
        silentNanos += Math.min(ran, nowNanos - heardNanos);
        checkedNanos = nowNanos;
    }

    long silentNanos() {
        return silentNanos;
    }

    long openNanos() {
        return openNanos;
    }
}
