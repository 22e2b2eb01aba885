package io.raftmq.broker.api;

import com.google.protobuf.Message;
import io.raftmq.client.wire.ApiKey;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A request for {@link BrokerApi}.
 *
 * @param payload not changed while the request is in flight
 * @param timeout how long to try, not counting the wait of a long poll
 * @param retryFor how long after the first failure it is still retried
 * @param memory counts the messages of the response; null for the node's own reads, which are made one at a time
 */
public record Request<T extends Message>(
        ApiKey<?, T> api,
        Message header,
        ByteBuffer payload,
        Duration timeout,
        Duration retryFor,
        @Nullable ReservedMemory memory) {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
    private static final ByteBuffer NO_PAYLOAD = ByteBuffer.allocate(0);

    /** A request without a payload, with a timeout of 10 s. */
    public static <Q extends Message, T extends Message> Request<T> of(ApiKey<Q, T> api, Q header) {
        return new Request<>(api, header, NO_PAYLOAD, DEFAULT_TIMEOUT, DEFAULT_TIMEOUT, null);
    }

    /** A request for messages then waits for memory, and fails with BUSY if there is none in time. Other requests ignore it. */
    public Request<T> into(@Nullable ReservedMemory reserved) {
        return new Request<>(api, header, payload, timeout, retryFor, reserved);
    }

    public Request<T> withHeader(Message other) {
        return new Request<>(api, other, payload, timeout, retryFor, memory);
    }

    public Request<T> withPayload(ByteBuffer bytes) {
        return new Request<>(api, header, bytes, timeout, retryFor, memory);
    }

    public Request<T> withTimeout(Duration limit) {
        return new Request<>(api, header, payload, limit, limit, memory);
    }

    /** Gives up on an election sooner than on a leader that is slow. Call it after {@link #withTimeout}. */
    public Request<T> retryingFor(Duration limit) {
        return new Request<>(api, header, payload, timeout, limit, memory);
    }
}
