package io.raftmq.client;

import java.util.concurrent.CompletableFuture;

/**
 * Sends replies to requests that a consumer received. Requests are delivered at least once, so one may be answered
 * twice; the requester uses the first reply. It is thread-safe, so share one instance.
 */
public interface Replier extends AutoCloseable {

    /** Computes the body of the reply to a request. If it throws, the request is redelivered later. */
    @FunctionalInterface
    interface Answering {
        byte[] answer(MessageView request) throws Exception;
    }

    /** Returns whether a message is a request: it has a valid reply address in a topic that this replier allows. */
    boolean isRequest(MessageView message);

    /**
     * Sends a reply and waits until it is stored. The requester may have stopped waiting by then.
     *
     * @throws IllegalArgumentException if the message is not a request
     * @throws RaftMqException if the reply could not be stored
     */
    SendReceipt reply(MessageView request, byte[] body);

    /** Like {@link #reply}, but returns a future instead of waiting. */
    CompletableFuture<SendReceipt> replyAsync(MessageView request, byte[] body);

    /**
     * Returns a listener that replies to each request and then acknowledges it. Other messages are also passed to
     * {@code answering}, but the result is discarded.
     */
    MessageListener listener(Answering answering);

    @Override
    void close();
}
