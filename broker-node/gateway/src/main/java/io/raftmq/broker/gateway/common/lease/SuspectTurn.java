package io.raftmq.broker.gateway.common.lease;

/**
 * One connection's part in delivering suspects to a consumer that holds nothing else. A connection claims the turn before it asks the
 * others, so of two that ask at once, at least one sees the other's claim. Owned by the client's event loop.
 */
final class SuspectTurn {
    /** How long a claim holds back other deliveries, so that the consumer's queue drains and nothing overtakes the suspects. */
    private static final int PAUSE_MS = 1_000;

    /** A listener that finishes nothing for this long is not waited for, and then not for as long again. */
    private static final int STALL_MS = 30_000;

    private static final long NEVER = Long.MIN_VALUE / 2;

    private boolean claimed;
    private long pausedMs = NEVER;
    private long waitingSinceMs = NEVER;
    private long triedMs = NEVER;
    private long gaveUpMs = NEVER;

    boolean isClaimed() {
        return claimed;
    }

    void claim() {
        claimed = true;
    }

    void endClaim(boolean won) {
        claimed = false;
        if (won) {
            triedMs = NEVER;
        }
    }

    void pause(long nowMs) {
        pausedMs = nowMs;
    }

    boolean isPaused(long nowMs) {
        return nowMs - pausedMs < PAUSE_MS;
    }

    /** Notes that suspects are waiting, and returns whether they should go on doing so. */
    boolean keepWaiting(long lastOutcomeMs, long consumeTimeoutMs, long nowMs) {
        if (nowMs - gaveUpMs < STALL_MS) {
            return false;
        }
        if (nowMs - triedMs >= STALL_MS) {
            waitingSinceMs = nowMs;
        }
        triedMs = nowMs;
        if (nowMs - Math.max(waitingSinceMs, lastOutcomeMs) >= STALL_MS || nowMs - waitingSinceMs >= consumeTimeoutMs) {
            gaveUpMs = nowMs;
            return false;
        }
        return true;
    }
}
