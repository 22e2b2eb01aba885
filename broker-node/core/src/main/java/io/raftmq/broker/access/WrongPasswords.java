package io.raftmq.broker.access;

import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/**
 * From where wrong passwords came lately. Of a fixed size, whoever guesses: addresses that share a place in it are taken for
 * one. Thread-safe.
 */
final class WrongPasswords {
    static final long LATELY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int PLACES = 4_093;

    private final LongSupplier monotonicNanos;
    private final AtomicLongArray forgottenAt = new AtomicLongArray(PLACES);

    /** @param monotonicNanos a clock that only goes forward */
    WrongPasswords(LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
        long now = monotonicNanos.getAsLong();
        for (int place = 0; place < PLACES; place++) {
            forgottenAt.set(place, now);
        }
    }

    void cameFrom(InetAddress address) {
        forgottenAt.set(place(address), monotonicNanos.getAsLong() + LATELY_NANOS);
    }

    boolean cameLatelyFrom(InetAddress address) {
        return forgottenAt.get(place(address)) - monotonicNanos.getAsLong() > 0;
    }

    private static int place(InetAddress address) {
        return Integer.remainderUnsigned(ClientNetwork.of(address).hashCode(), PLACES);
    }
}
