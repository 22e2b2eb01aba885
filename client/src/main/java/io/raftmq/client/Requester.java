package io.raftmq.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Sends requests and waits for their replies. It is thread-safe, so share one instance.
 *
 * <p>A request is an ordinary message, which a consumer receives and answers with a {@link Replier}. The reply is a
 * message in the {@link RequesterOptions#replyTopic()}, which all requesters share and the first one creates. Both
 * survive a failover.
 *
 * <p>A request that is not received before its timeout expires, because the timeout is its default
 * {@link Message#timeToLive}. Late and duplicate replies are dropped and counted.
 */
public interface Requester extends AutoCloseable {

    /**
     * Sends a request and waits for the reply.
     *
     * @param timeout the time limit for sending and receiving the reply, 1 ms to 1 h
     * @throws RaftMqException TIMED_OUT if no reply arrived in time, though the request may have been processed; BUSY
     *     if {@link RequesterOptions#maxPending()} requests are already waiting; or the failure of the send
     */
    MessageView request(Message message, Duration timeout);

    /** Like {@link #request}, but returns a future, which completes on a callback thread. */
    CompletableFuture<MessageView> requestAsync(Message message, Duration timeout);

    /** Returns the counters since the requester was created. */
    Stats stats();

    /** Closes the requester, and fails its pending requests with CLOSED. */
    @Override
    void close();

    /**
     * A requester's counters.
     *
     * @param requests requests sent
     * @param replies replies delivered to the caller
     * @param timedOut requests that timed out
     * @param lateReplies replies dropped because they were late or duplicates
     * @param pending requests that are waiting now
     */
    record Stats(long requests, long replies, long timedOut, long lateReplies, int pending) {}
}
