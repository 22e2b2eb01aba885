package io.raftmq.meta.runtime;

import io.raftmq.store.RaftGroup;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Retries {@link RaftGroup#catchUp}, which fails during an election, and while this node changes between voter and learner. Once
 * reads have kept failing for longer than that takes, they are not retried, so that requests do not pile up in an outage.
 * Thread-safe.
 */
final class CatchUpRetries {
    /** Below the 2 s that callers wait for a read. */
    private static final long RETRY_FOR_MS = 1_500;

    private static final long PAUSE_MS = 50;
    private static final long NEVER = Long.MIN_VALUE / 2;

    private final RaftGroup group;
    private final LongSupplier clock;
    private long failingSince;
    private long lastFailure = NEVER;
    private boolean stopped;

    CatchUpRetries(RaftGroup group, LongSupplier clock) {
        this.group = group;
        this.clock = clock;
    }

    CompletableFuture<Void> catchUp() {
        return attempt(clock.getAsLong());
    }

    synchronized void stop() {
        stopped = true;
    }

    private CompletableFuture<Void> attempt(long calledAt) {
        return group.catchUp()
                .whenComplete((done, failure) -> record(failure == null))
                .exceptionallyCompose(failure -> mayRetry(calledAt)
                        ? new CompletableFuture<Long>()
                                .completeOnTimeout(calledAt, PAUSE_MS, TimeUnit.MILLISECONDS)
                                .thenCompose(this::attempt)
                        : CompletableFuture.failedFuture(failure));
    }

    /** A failure long after the previous one may belong to another outage. */
    private synchronized void record(boolean succeeded) {
        long now = clock.getAsLong();
        if (succeeded || now - lastFailure > RETRY_FOR_MS) {
            failingSince = now;
        }
        lastFailure = succeeded ? NEVER : now;
    }

    private synchronized boolean mayRetry(long calledAt) {
        return !stopped && clock.getAsLong() - Math.min(calledAt, failingSince) < RETRY_FOR_MS;
    }
}
