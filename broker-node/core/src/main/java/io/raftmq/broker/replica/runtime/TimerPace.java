package io.raftmq.broker.replica.runtime;

/**
 * Spaces the Raft entries that fire a partition's timers, since a steady stream of timers would otherwise cost an entry per millisecond.
 * The pause after a release is a multiple of the time that the last one took, so it is long only under load. Times are group time.
 */
final class TimerPace {
    static final long MAX_PAUSE_MS = 50;
    private static final int PAUSE_PER_LATENCY = 8;

    private long pauseMs;
    private long resumeMs = Long.MIN_VALUE;

    boolean isPaused(long nowMs) {
        return nowMs < resumeMs;
    }

    /** When to fire a timer that is due at that time, unless it can share another entry before. */
    long fireAtMs(long dueMs) {
        return Math.max(dueMs, resumeMs);
    }

    /** @param full whether the release had no room for more, in which case the next follows at once */
    void fired(long nowMs, boolean full) {
        resumeMs = full ? Long.MIN_VALUE : nowMs + pauseMs;
    }

    void applied(long tookMs) {
        pauseMs = Math.min(MAX_PAUSE_MS, PAUSE_PER_LATENCY * tookMs);
    }
}
