package io.raftmq.client;

import org.jspecify.annotations.Nullable;

/**
 * Observes each message that a producer sends, and its outcome, for example to add tracing properties. Interceptors run
 * in the order of {@link ProducerOptions#interceptors()}. One that throws is skipped and logged.
 *
 * <p>They are called concurrently, {@link #beforeSend} on the sending thread and {@link #afterSend} on a callback
 * thread. Neither method may block.
 */
public interface ProducerInterceptor {

    /** Called before a message is sent. Returns the message to send, which must have the same topic. */
    default Message beforeSend(Message message) {
        return message;
    }

    /**
     * Called once the outcome is known, after all retries.
     *
     * @param message the message as it was sent
     * @param receipt the receipt, or null if the send failed
     * @param failure the failure, or null if the send succeeded
     */
    default void afterSend(Message message, @Nullable SendReceipt receipt, @Nullable RaftMqException failure) {}
}
