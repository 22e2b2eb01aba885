package io.raftmq.client.consumer;

import io.raftmq.client.MessageView;
import io.raftmq.client.claim.ClaimPipeline;
import io.raftmq.client.claim.ClaimWatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A message that this consumer holds under a lease, from its arrival to its outcome. While a renewal is on the way the
 * outcome waits for it: sent under the old lease's id, it would be refused if the renewal came first. Thread-safe.
 */
final class HeldMessage {
    private final MessageView message;
    private final boolean suspect;
    private final ClaimPipeline.@Nullable Ticket ticket;
    private volatile @Nullable ClaimWatch claims;
    private volatile @Nullable AckWindow window;
    private long leaseId;
    private long deadlineNanos;
    private boolean renewing;
    private boolean lost;
    private boolean begun;
    private boolean pending = true;
    /** Since when it is with the listener's threads; 0 = it waits for its turn, which is bounded by others'. */
    private long handedNanos;

    private @Nullable Consumer<LeasedOffset> outcome;

    /**
     * @param deadlineNanos until when the lease surely holds, by this process's monotonic clock
     * @param suspect whether it may be what killed earlier consumers, and is to be processed alone
     * @param ticket null unless its claim is pipelined
     */
    HeldMessage(
            MessageView message,
            long leaseId,
            long deadlineNanos,
            boolean suspect,
            ClaimPipeline.@Nullable Ticket ticket) {
        this.ticket = ticket;
        this.suspect = suspect;
        this.message = message;
        this.leaseId = leaseId;
        this.deadlineNanos = deadlineNanos;
    }

    MessageView message() {
        return message;
    }

    ClaimPipeline.@Nullable Ticket ticket() {
        return ticket;
    }

    void watchedBy(ClaimWatch watch) {
        claims = watch;
    }

    /** Whether its idempotent listener is still waiting for the claim, or has failed to get an answer. */
    boolean isUnclaimed() {
        ClaimWatch watch = claims;
        return watch != null && watch.isUnclaimed(message);
    }

    void join(AckWindow shared) {
        window = shared;
    }

    /** Null if the message starts after the previous ack of its lane, and the next one after its own. */
    @Nullable
    AckWindow window() {
        return window;
    }

    boolean isWindowBroken() {
        AckWindow shared = window;
        return shared != null && shared.isBroken();
    }

    boolean isSuspect() {
        return suspect;
    }

    /** It no longer waits for a listener; true the first time only. */
    synchronized boolean endPending() {
        boolean was = pending;
        pending = false;
        return was;
    }

    /** Whether its outcome is decided. */
    synchronized boolean isSettled() {
        return outcome != null;
    }

    synchronized long leaseId() {
        return leaseId;
    }

    /** Its place among what its partition has leased. */
    long place() {
        return LeasedOffset.of(message, 0).offset();
    }

    /** It goes to the listener's threads. */
    synchronized void handedOver() {
        handedNanos = System.nanoTime();
    }

    /** The listener is about to be called; false if it must not be, since the message was given back meanwhile. */
    synchronized boolean begin() {
        if (outcome != null) {
            return false;
        }
        begun = true;
        handedNanos = System.nanoTime();
        return true;
    }

    /** How long ago the listener was called. */
    synchronized long nanosSinceBegin() {
        return System.nanoTime() - handedNanos;
    }

    /** Calls {@code end} if it has been with the listener for longer than it may. */
    synchronized void endIfHung(long boundNanos, Consumer<HeldMessage> end) {
        if (begun && outcome == null && System.nanoTime() - handedNanos >= boundNanos) {
            end.accept(this);
        }
    }

    /** Whether it has been waiting for one of the listener's threads for so long. */
    synchronized boolean hasWaited(long nanos) {
        return !begun && outcome == null && handedNanos != 0 && System.nanoTime() - handedNanos >= nanos;
    }

    /** As {@link #settle}, unless the listener was called. */
    synchronized boolean settleIfNotBegun(Consumer<LeasedOffset> then) {
        return !begun && settle(then);
    }

    /** Whether the lease has run out, was taken away or was given up. */
    synchronized boolean isLost(long nowNanos) {
        return lost || isWindowBroken() || nowNanos - deadlineNanos >= 0;
    }

    /** The lease to renew, if it runs out within {@code marginNanos}; null if it is not time or not ours any more. */
    synchronized @Nullable LeasedOffset beginRenewal(long nowNanos, long marginNanos) {
        if (renewing || lost || outcome != null || deadlineNanos - nowNanos > marginNanos) {
            return null;
        }
        renewing = true;
        return LeasedOffset.of(message, leaseId);
    }

    synchronized void renewed(long newLeaseId, long newDeadlineNanos) {
        renewing = false;
        leaseId = newLeaseId;
        deadlineNanos = newDeadlineNanos;
        deliverOutcome();
    }

    /** @param taken the lease is somebody else's now */
    synchronized void notRenewed(boolean taken) {
        renewing = false;
        lost |= taken;
        deliverOutcome();
    }

    /**
     * Ends it: {@code then} is told under which lease, now or after a renewal; even a lost one, so that it is counted.
     * False if it has ended before; then nothing is told.
     */
    synchronized boolean settle(Consumer<LeasedOffset> then) {
        if (outcome != null) {
            return false;
        }
        outcome = then;
        if (!renewing) {
            deliverOutcome();
        }
        return true;
    }

    private void deliverOutcome() {
        Consumer<LeasedOffset> then = outcome;
        if (then != null) {
            then.accept(LeasedOffset.of(message, leaseId));
        }
    }
}
