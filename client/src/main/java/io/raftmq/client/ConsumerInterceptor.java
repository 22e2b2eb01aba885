package io.raftmq.client;

import org.jspecify.annotations.Nullable;

/**
 * Observes each message that a consumer passes to the application, and its outcome. Interceptors run in the order of
 * the consumer's options before consumption, and in reverse order afterwards. One that throws is skipped and logged.
 *
 * <ul>
 *   <li>A push consumer calls {@link #beforeConsume} and {@link #afterConsume} around its listener, on the listener's
 *       threads. For a batch listener it calls them for each message. If its group is not shared, it also calls
 *       {@link #onCommit}.
 *   <li>A simple consumer calls {@link #beforeConsume} before it returns a message, on the caller's thread or, for an
 *       asynchronous receive, on a callback thread. It calls {@link #afterConsume} on the caller's thread, with SUCCESS
 *       for an ack, RETRY for a retry and DEAD_LETTER for a reject.
 *   <li>A pull or stream consumer calls {@link #beforeConsume} on the polling thread for each polled message, and
 *       {@link #onCommit} when offsets are committed. It does not call {@link #afterConsume}.
 * </ul>
 */
public interface ConsumerInterceptor {

    /**
     * Called before the application gets the message, and returns the message to pass on. A returned message with a
     * different id or lease is ignored.
     */
    default MessageView beforeConsume(MessageView message) {
        return message;
    }

    /**
     * Called after the application has decided the message's outcome, and before that is sent to the cluster.
     *
     * @param message the message as the application received it
     * @param result the application's result, or null if the listener threw or returned null
     * @param thrown the listener's exception, or null
     */
    default void afterConsume(MessageView message, @Nullable ConsumeResult result, @Nullable Throwable thrown) {}

    /**
     * Called after the cluster has committed an offset. It runs on one of the client's threads and must not block.
     *
     * @param offset the offset of the next message to consume
     */
    default void onCommit(TopicPartition partition, long offset) {}
}
