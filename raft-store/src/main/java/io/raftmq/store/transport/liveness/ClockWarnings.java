package io.raftmq.store.transport.liveness;

import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Decides when to warn that this node's clock is far from the other nodes'. Pure; not thread-safe. */
final class ClockWarnings {
    static final long TOLERANCE_MILLIS = 2_000;
    /** A comparison is off by up to half a round trip, so one slow pong must not be enough. */
    static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(10);

    static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private long lastGoodNanos;
    private long lastWarningNanos;

    ClockWarnings(long nowNanos) {
        lastGoodNanos = nowNanos;
        lastWarningNanos = nowNanos - REPEAT_NANOS;
    }

    /** The warning that is due, if any. */
    Optional<String> check(long offsetMillis, long nowNanos) {
        if (Math.abs(offsetMillis) <= TOLERANCE_MILLIS) {
            lastGoodNanos = nowNanos;
            return Optional.empty();
        }
        if (nowNanos - lastGoodNanos < CONFIRM_NANOS || nowNanos - lastWarningNanos < REPEAT_NANOS) {
            return Optional.empty();
        }
        lastWarningNanos = nowNanos;
        return Optional.of(String.format(
                Locale.ROOT,
                "this node's clock is %.1f s %s the other nodes' clocks. Timers, leases and retention are correct only while"
                        + " most replicas of a partition have the right time: check time synchronization (NTP)",
                Math.abs(offsetMillis) / 1000.0,
                offsetMillis > 0 ? "ahead of" : "behind"));
    }
}
