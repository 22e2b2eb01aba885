package io.raftmq.client.consumer;

import io.raftmq.client.BatchMessageListener;
import io.raftmq.client.BatchResult;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.MessageListener;
import io.raftmq.client.claim.ClaimPipeline;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How a push consumer's messages are handed over: a listener for single messages is one for batches of one.
 *
 * @param size the most that is handed over at once
 * @param patience how long the first message of a batch waits for more
 * @param claims runs the same listener with pipelined claims, if it is an idempotent one
 */
public record Listening(
        BatchMessageListener listener,
        int size,
        Duration patience,
        @Nullable ClaimPipeline claims) {
    public Listening(BatchMessageListener listener, int size, Duration patience) {
        this(listener, size, patience, null);
    }

    /** One message at a time. */
    public static Listening toEach(MessageListener listener) {
        BatchMessageListener one = messages -> resultOfOne(listener.onMessage(messages.get(0)));
        return new Listening(one, 1, Duration.ZERO, ClaimPipeline.of(listener));
    }

    static BatchResult resultOfOne(@Nullable ConsumeResult said) {
        return said == null ? BatchResult.retryAll() : BatchResult.all(said);
    }
}
