package io.raftmq.client.consumer;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/**
 * Consecutive messages of one lane under one lease, each of which may start before the acks of earlier ones are committed. An ack is
 * a future that completes with whether it was committed. Acks complete in order. Thread-safe.
 */
final class AckWindow {
    private static final CompletableFuture<Boolean> NOTHING_TO_AWAIT = CompletableFuture.completedFuture(true);

    private final int size;
    private final long leaseId;
    /** The latest acks, fewer than {@link #size}. */
    private final ArrayDeque<CompletableFuture<Boolean>> acks = new ArrayDeque<>(2);

    private int messagesLeft = 1;
    private volatile boolean broken;

    /**
     * Starts with one message.
     *
     * @param size how many messages may be started and not acknowledged, at least 2
     */
    AckWindow(int size, long leaseId) {
        this.size = size;
        this.leaseId = leaseId;
    }

    /** Adds the lane's next message, unless it has another lease. */
    synchronized boolean extend(long nextLeaseId) {
        if (nextLeaseId != leaseId) {
            return false;
        }
        messagesLeft++;
        return true;
    }

    /** Takes the ack of the current message, and returns the ack that the lane's next message must wait for. */
    synchronized CompletableFuture<Boolean> advance(CompletableFuture<Boolean> ack) {
        acks.add(ack);
        CompletableFuture<Boolean> oldest = acks.size() == size ? acks.remove() : NOTHING_TO_AWAIT;
        return --messagesLeft == 0 ? ack : oldest;
    }

    synchronized CompletableFuture<Boolean> latestAck() {
        return acks.isEmpty() ? NOTHING_TO_AWAIT : acks.getLast();
    }

    /** An ack was refused or given up. Its message may be redelivered, so no later one may be started or acknowledged. */
    void markBroken() {
        broken = true;
    }

    boolean isBroken() {
        return broken;
    }
}
