package io.raftmq.broker.gateway.common;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** How long one send waits for its partition to have a leader. Owned by the event loop of its queue. */
public final class LeaderWait {
    /** No send waits longer for a leader, or for a leader's response. */
    static final Duration LONGEST = Duration.ofSeconds(30);

    /** RocketMQ's clients give up after 3 s by default, and need time to try another queue. */
    private static final Duration ELECTION = Duration.ofSeconds(2);

    /** A new topic has no other queue to try, and RocketMQ would store the send that creates it. */
    private static final Duration FIRST_ELECTION = Duration.ofSeconds(15);

    /** More than the time between two attempts, so that the client learns why its send has failed. */
    private static final long RESPONSE_MS = 300;

    private final long startNanos = System.nanoTime();
    private final long allowedNanos;
    private final boolean movable;

    /** Counted from the start. */
    private long leaderlessFromNanos = Long.MAX_VALUE;

    private volatile boolean leaderLost;

    private LeaderWait(long remainingMs, boolean movable) {
        this.allowedNanos = TimeUnit.MILLISECONDS.toNanos(Math.min(remainingMs, LONGEST.toMillis()) - RESPONSE_MS);
        this.movable = movable;
    }

    /** For a client that has a timeout and does not tell it. */
    public static LeaderWait unknownDeadline() {
        return new LeaderWait(0, false);
    }

    /** @param movable whether the caller tries another partition, which it can unless the send may have been stored */
    public static LeaderWait until(long remainingMs, boolean movable) {
        return new LeaderWait(remainingMs, movable);
    }

    /** Whether the send has had to look for a leader, other than a new partition's first. From any thread. */
    public boolean hasLostLeader() {
        return leaderLost;
    }

    /** Records that the partition has had no leader since that time, and returns whether the send has waited long enough. */
    boolean isOver(long leaderlessSinceNanos, boolean firstElection, boolean mayBeStored) {
        leaderLost = !firstElection;
        leaderlessFromNanos = Math.min(leaderlessFromNanos, Math.max(0, leaderlessSinceNanos - startNanos));
        long elapsed = System.nanoTime() - startNanos;
        return elapsed - leaderlessFromNanos >= (firstElection ? FIRST_ELECTION : ELECTION).toNanos()
                && (elapsed >= allowedNanos || (movable && !mayBeStored));
    }
}
