package peers;

import java.util.concurrent.atomic.AtomicLong;

/** The tag and keys of senders with keyed=1. */
final class Keys {
    static final String TAG = "created";

    private static final AtomicLong COUNTER = new AtomicLong(System.nanoTime());

    private Keys() {}

    /** Unique, and unordered like a random id: ascending keys would be an index's best case. */
    static String next() {
        return "order-" + Long.toHexString(COUNTER.incrementAndGet() * 0x9E3779B97F4A7C15L);
    }
}
