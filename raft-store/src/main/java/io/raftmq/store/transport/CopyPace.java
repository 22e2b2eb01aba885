package io.raftmq.store.transport;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The rate limit that all copies to or from new replicas share on one node. Thread-safe. */
final class CopyPace {
    private long bytesPerSecond;
    private final LongSupplier nanos;
    private long paidAtNanos;

    /** @param bytesPerSecond 0 for no limit */
    CopyPace(long bytesPerSecond, LongSupplier nanos) {
        this.bytesPerSecond = bytesPerSecond;
        this.nanos = nanos;
        this.paidAtNanos = nanos.getAsLong();
    }

    /** Changes the limit; what was copied at the old one is forgiven. */
    synchronized void rate(long newBytesPerSecond) {
        if (newBytesPerSecond != bytesPerSecond) {
            bytesPerSecond = newBytesPerSecond;
            paidAtNanos = nanos.getAsLong();
        }
    }

    /** Counts bytes that were copied; returns how long the copy must pause, in milliseconds. Idle time earns no credit. */
    synchronized long charge(int bytes) {
        if (bytesPerSecond == 0) {
            return 0;
        }
        long now = nanos.getAsLong();
        long owed = Math.max(0, paidAtNanos - now) + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
        paidAtNanos = now + owed;
        return TimeUnit.NANOSECONDS.toMillis(owed);
    }
}
