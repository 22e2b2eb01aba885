package io.raftmq.store.transport.liveness;

import java.util.concurrent.TimeUnit;

/**
 * What is known of one peer. A peer is suspect when no connection with it stands, or when nothing has been heard from it
 * for too long; hearing from it clears it at once.
 *
 * <p>Guarded by its {@link FailureDetector}, except for the flag that anybody may read.
 */
final class PeerHealth {
    private int connections;
    private long lastHeardNanos;
    private long lastTurnNanos;
    private volatile boolean suspect;
    private boolean hasClock;
    private boolean clockOutdated;
    private long clockBaseMillis;
    private long clockErrorMillis;
    private long clockRoundTripNanos;

    PeerHealth(long nowNanos) {
        lastHeardNanos = nowNanos;
        lastTurnNanos = nowNanos;
    }

    boolean isSuspect() {
        return suspect;
    }

    /** Each of these answers whether {@link #isSuspect} changed. */
    boolean onUp(long nowNanos) {
        connections++;
        return onHeard(nowNanos);
    }

    boolean onDown() {
        connections = Math.max(0, connections - 1);
        return connections == 0 && become(true);
    }

    boolean onHeard(long nowNanos) {
        lastHeardNanos = nowNanos;
        return suspect && connections > 0 && become(false);
    }

    /**
     * All that had come from the peer was read, and it was pinged. A late turn means that no ping was sent meanwhile, so the time
     * since the previous turn counts as half of the permitted silence at most.
     */
    boolean onTurn(long nowNanos, long silenceNanos) {
        long unpinged = Math.min(nowNanos - lastTurnNanos, nowNanos - lastHeardNanos);
        lastHeardNanos += Math.max(0, unpinged - silenceNanos / 2);
        lastTurnNanos = nowNanos;
        return nowNanos - lastHeardNanos > silenceNanos && become(true);
    }

    /** Whether nobody looked for so long what came from the peer. */
    boolean isUnread(long nowNanos, long unreadNanos) {
        return nowNanos - lastTurnNanos > unreadNanos && nowNanos - lastHeardNanos > unreadNanos;
    }

    /** This process was paused, so the peer's timeout restarts. A suspect peer stays suspect until it responds. */
    void onResume(long nowNanos) {
        lastHeardNanos = nowNanos;
        lastTurnNanos = nowNanos;
    }

    /** Nothing is known of the peer until it is heard again. */
    boolean onUnread() {
        return become(true);
    }

    /** A clock comparison is as good as its round trip was short; an old one is replaced by any that is not much worse. */
    void onClock(long roundTripNanos, long baseMillis) {
        if (!hasClock || roundTripNanos <= 2 * clockRoundTripNanos) {
            hasClock = true;
            clockOutdated = false;
            clockBaseMillis = baseMillis;
            clockErrorMillis = TimeUnit.NANOSECONDS.toMillis(roundTripNanos / 2);
            clockRoundTripNanos = roundTripNanos;
        } else {
            // The next comparison has an easier bar, so that a route that has become slower is believed in the end.
            clockRoundTripNanos += clockRoundTripNanos / 8 + 1;
        }
    }

    boolean hasClock() {
        return hasClock;
    }

    /** Whether the peer has been suspect since it told its clock. */
    boolean isClockOutdated() {
        return clockOutdated;
    }

    /**
     * Its wall clock now, or this node's if the round trip can explain the difference.
     *
     * @param elapsedMillis this node's monotonic clock
     */
    long clockMillis(long elapsedMillis, long ownClockMillis) {
        long estimate = clockBaseMillis + elapsedMillis;
        return Math.abs(estimate - ownClockMillis) <= clockErrorMillis ? ownClockMillis : estimate;
    }

    private boolean become(boolean now) {
        boolean changed = suspect != now;
        suspect = now;
        clockOutdated |= now;
        return changed;
    }
}
