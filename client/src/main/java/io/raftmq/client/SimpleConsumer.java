package io.raftmq.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Receives messages under leases. The caller must acknowledge each one in time, or it is redelivered. The consumer
 * shares its group's messages with all other members, including push consumers. Thread-safe.
 *
 * <p>The first call registers the subscriptions, and every message sent after it returns is delivered. Missing topics
 * are handled as in {@link PushConsumer#start}.
 */
public interface SimpleConsumer extends AutoCloseable {

    /**
     * Leases up to {@code max} messages, all from one partition. A waiting call notices a message in any partition as
     * soon as it is visible. If several members wait for a partition, one that got none of its recent messages may
     * notice up to 200 ms later.
     *
     * <p>A message that is not acknowledged within {@code invisible} has failed an attempt. It is redelivered after
     * that time <b>plus</b> the group's retry backoff (by default 10 s, then 30 s and more), unless
     * {@link SimpleConsumerOptions#retryDelayAfterTimeout()} is false.
     *
     * <p>A call returns at most 16 MiB uncompressed, or one batch, so it may return fewer than {@code max} messages
     * while more are available. An interrupted call fails with INTERRUPTED and leaves no message leased.
     *
     * <p>A call that found no message fails with the retryable code BUSY if the next ones are archived and the object
     * store is unavailable.
     *
     * @param max the maximum number of messages, 1 to 1,000
     * @param invisible the lease duration, 1 s to 12 h
     * @param wait how long to wait for the first message before returning an empty list
     */
    List<MessageView> receive(int max, Duration invisible, Duration wait);

    /**
     * Like {@link #receive}, but returns a future. Cancelling it or timing it out ends the receive and leaves no
     * message leased.
     */
    CompletableFuture<List<MessageView>> receiveAsync(int max, Duration invisible, Duration wait);

    /**
     * Acknowledges a message and waits until that is committed. The call also succeeds if the lease expired and the
     * message has since been acknowledged by another member or dead-lettered.
     *
     * @throws RaftMqException LEASE_EXPIRED if another member has the message or it is waiting for a retry; the call
     *     then has no effect
     */
    void ack(MessageView message);

    /** Like {@link #ack(MessageView)}, but returns a future instead of waiting. */
    CompletableFuture<Void> ackAsync(MessageView message);

    /**
     * Acknowledges several messages in as few requests as possible. All are attempted, and the first failure is thrown.
     */
    void ack(List<MessageView> messages);

    /**
     * Renews a message's lease, so that it lasts for {@code invisible} from now.
     *
     * @return the message with its new lease, which must be used to acknowledge it
     * @throws RaftMqException LEASE_EXPIRED if another member has the message
     */
    MessageView changeInvisible(MessageView message, Duration invisible);

    /** Like {@link #changeInvisible}, but returns a future instead of waiting. */
    CompletableFuture<MessageView> changeInvisibleAsync(MessageView message, Duration invisible);

    /**
     * Fails this attempt. The message is redelivered after {@code delay}, or dead-lettered if this was its last
     * attempt.
     *
     * @throws RaftMqException LEASE_EXPIRED if another member has the message
     */
    void retry(MessageView message, Duration delay);

    /** Like {@link #retry(MessageView, Duration)}, with the delay from the group's retry policy. */
    void retry(MessageView message);

    /**
     * Moves a message to the group's dead letter queue without further attempts.
     *
     * @param note a description of the problem for operators, at most 1 KiB
     * @throws RaftMqException LEASE_EXPIRED if another member has the message
     */
    void reject(MessageView message, String note);

    /**
     * Ends waiting receives with an empty result and leaves the group. The leases of received messages are left to
     * expire.
     */
    @Override
    void close();
}
