package io.raftmq.client;

import java.time.Duration;

/**
 * Replicated claims on keys: at most one holder processes a key at a time, and success is remembered for a set time.
 * {@link #idempotent} wraps a listener in claims, and the other methods give direct control.
 *
 * <p>A quorum commits a claim before it is granted, so it survives a failover. It expires with its lease unless the
 * holder renews it. Every call blocks, retries across leader changes, and throws {@link RaftMqException} if it fails.
 * The code is DISK_FULL if the partition has no room for another claim. Thread-safe.
 */
public interface Claims {

    /**
     * Claims a key.
     *
     * @param lease how long the claim lasts unless it is renewed, 1 s to 12 h
     * @param wait how long to wait while another holder has the key, zero to 1 min
     * @return a result with the status GRANTED, IN_PROGRESS or SUCCEEDED
     */
    ClaimResult claim(ClaimKey key, Duration lease, Duration wait);

    /** Returns a key's status without claiming it. */
    ClaimResult look(ClaimKey key);

    /**
     * Extends a claim to {@code lease} from now. An expired claim can be renewed for 10 minutes if nobody has taken it.
     *
     * @throws RaftMqException CLAIM_LOST if another holder has taken the claim, or it has been removed
     */
    void renew(ClaimKey key, long token, Duration lease);

    /**
     * Marks the key as processed. Later claims return SUCCEEDED for {@code kept} from now, which is 1 s to 7 days. The
     * call can safely be repeated.
     *
     * @throws RaftMqException CLAIM_LOST if another holder has taken the claim, or it has been removed
     */
    void succeed(ClaimKey key, long token, Duration kept);

    /**
     * Releases a claim, so that the key can be claimed again at once. This also clears a recorded success. Does nothing
     * if the key is free.
     *
     * @throws RaftMqException CLAIM_LOST if another holder has taken the claim
     */
    void release(ClaimKey key, long token);

    /**
     * Wraps a listener so that each key is processed once, without a store of your own. On each delivery:
     *
     * <ul>
     *   <li>If the key is free, it is claimed and the listener runs while the claim is renewed. Success is then
     *       recorded. If the listener fails, the claim is released and the message is redelivered.
     *   <li>If the key was already processed, the message is acknowledged without calling the listener.
     *   <li>If another delivery is processing the key, this one waits briefly and is then retried later, which costs an
     *       attempt.
     *   <li>If the claim is refused or the cluster cannot be reached, the message comes again without losing an attempt.
     * </ul>
     *
     * <p>The listener can still run twice for one key in three cases: the consumer dies or cannot reach the cluster
     * between the listener's return and the commit of its success; the consumer pauses for longer than the lease and
     * then continues (see {@link FencedListener}); or the key arrives again after its record has expired. A crash
     * repeats at most one message per listener thread, plus {@link IdempotentOptions#maxPendingSuccesses()}.
     *
     * <p>Keys are claimed in the message's topic, so the same key in two topics is two claims. A dead letter's key is
     * claimed in its original topic.
     *
     * <p>Pass the result to a push consumer of a shared group directly, without wrapping it: the consumer then claims
     * keys in batches shortly before their listeners start, which is faster. It does not if it has interceptors, for
     * ordered messages, if {@code waiting} is below 1 s, or if the message's lease would not outlast the claim's by 2 s.
     *
     * @return a listener that is as thread-safe as {@code listener}
     */
    default MessageListener idempotent(IdempotentOptions options, MessageListener listener) {
        return idempotent(options, (message, token) -> listener.onMessage(message));
    }

    /**
     * Like {@link #idempotent(IdempotentOptions, MessageListener)}, for a listener that uses the claim's fencing token.
     */
    MessageListener idempotent(IdempotentOptions options, FencedListener listener);
}
