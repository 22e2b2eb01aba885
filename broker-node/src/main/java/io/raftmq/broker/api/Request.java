package io.raftmq.broker.api;

import com.google.protobuf.Message;
import io.raftmq.client.wire.ApiKey;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * A request for {@link BrokerApi}.
 *
 * @param payload not changed while the request is in flight
 * @param timeout how long to try, not counting the wait of a long poll
 * @param retryFor how long after the first failure it is still retried
 */
public record Request<T extends Message>(
        ApiKey<?, T> api, Message header, ByteBuffer payload, Duration timeout, Duration retryFor) {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
    private static final ByteBuffer NO_PAYLOAD = ByteBuffer.allocate(0);

    /** A request without a payload, with a timeout of 10 s. */
    public static <Q extends Message, T extends Message> Request<T> of(ApiKey<Q, T> api, Q header) {
        return new Request<>(api, header, NO_PAYLOAD, DEFAULT_TIMEOUT, DEFAULT_TIMEOUT);
    }

    public Request<T> withPayload(ByteBuffer bytes) {
        return new Request<>(api, header, bytes, timeout, retryFor);
    }

    public Request<T> withTimeout(Duration limit) {
        return new Request<>(api, header, payload, limit, limit);
    }

    /** Gives up on an election sooner than on a leader that is slow. Call it after {@link #withTimeout}. */
    public Request<T> retryingFor(Duration limit) {
        return new Request<>(api, header, payload, timeout, limit);
    }
}
