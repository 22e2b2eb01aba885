package io.raftmq.client.consumer;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Deadlines on the monotonic clock. */
final class Deadlines {
    /** Over a century, and small enough that differences to the clock do not overflow. */
    private static final long LONGEST_NANOS = Long.MAX_VALUE / 2;

    private Deadlines() {}

    /** The end of a wait that begins now, however long it is. */
    static long after(Duration wait) {
        return System.nanoTime() + Math.max(0, Math.min(LONGEST_NANOS, TimeUnit.NANOSECONDS.convert(wait)));
    }
}
