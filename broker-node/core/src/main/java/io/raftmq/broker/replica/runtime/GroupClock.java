package io.raftmq.broker.replica.runtime;

import java.util.function.LongSupplier;

/**
 * Group time on a leader, in milliseconds since the Unix epoch. It begins where {@link LeaderTime} says,
 * and goes on by the monotonic clock. Where the voters' time turns out
 * to be elsewhere it is approached, a little faster or half as fast: so neither a wrong clock nor clocks that jump fire
 * anything at once, and clocks that were set right after the election count. Owned by the partition's loop.
 */
final class GroupClock {
    private static final long NANOS = 1_000_000;
    /** Clocks are compared no better than that, on a busy machine. */
    private static final long SAME_MS = 250;
    /** Clocks that stay so far ahead for so long are believed at once, as by an election: machines were suspended. */
    private static final long FAR_MS = 600_000;

    /** Group time that catches up gains a millisecond in so many: leases end that much earlier than their holders think. */
    private static final int GAINS_ONE_IN = 16;

    /** Keeps a wait in nanoseconds from overflowing. */
    private static final long MAX_WAIT_MS = 1L << 40;

    private final LongSupplier monotonicNanos;
    private long baseMs;
    private long baseNanos;
    /** How far ahead of group time the voters were at the base; less than 0 if behind. */
    private long ahead;
    /** Since when they are far ahead, and whether they are. */
    private long farSinceNanos;

    private boolean far;

    /** Begins now, at {@code baseMs}. */
    GroupClock(long baseMs, LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
        this.baseMs = baseMs;
        this.baseNanos = monotonicNanos.getAsLong();
    }

    /** The voters' clocks are there now. */
    void approach(long votersMs) {
        long now = monotonicNanos.getAsLong();
        baseMs += msAfter(now - baseNanos);
        baseNanos = now - (now - baseNanos) % NANOS;
        ahead = Math.abs(votersMs - baseMs) <= SAME_MS ? 0 : votersMs - baseMs;
        if (far && ahead > FAR_MS && now - farSinceNanos >= FAR_MS * NANOS) {
            baseMs = votersMs;
            ahead = 0;
        }
        farSinceNanos = far && ahead > FAR_MS ? farSinceNanos : now;
        far = ahead > FAR_MS;
    }

    /** Nanoseconds until that group time, 0 if it is over; Long.MAX_VALUE stays what it is. */
    long nanosUntil(long groupMs) {
        if (groupMs == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        long missing = Math.max(0, Math.min(groupMs - baseMs, MAX_WAIT_MS));
        // While it is approached, and once the voters' time is reached.
        long atItsPace = ahead > 0 ? (missing * GAINS_ONE_IN + GAINS_ONE_IN) / (GAINS_ONE_IN + 1) : missing * 2;
        long reached = missing - ahead;
        long elapsed = ahead > 0 ? Math.max(atItsPace, reached) : Math.min(atItsPace, reached);
        return Math.max(0, elapsed * NANOS - (monotonicNanos.getAsLong() - baseNanos));
    }

    long nowMs() {
        return baseMs + msAfter(monotonicNanos.getAsLong() - baseNanos);
    }

    private long msAfter(long elapsedNanos) {
        long elapsed = elapsedNanos / NANOS;
        return elapsed + Math.max(-elapsed / 2, Math.min(ahead, elapsed / GAINS_ONE_IN));
    }
}
