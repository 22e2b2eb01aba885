package io.raftmq.broker.api;

import com.google.protobuf.Parser;
import io.raftmq.client.wire.ApiKey;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * A request for {@link BrokerApi}.
 *
 * @param response parses the response header
 * @param payload not changed while the request is in flight
 * @param timeout how long to try, not counting the wait of a long poll
 * @param retryFor how long after the first failure it is still retried
 * @param repeatable whether executing it twice is harmless, so that it may be retried after an unknown outcome
 */
public record Request<T>(
        ApiKey api,
        com.google.protobuf.Message header,
        Parser<T> response,
        ByteBuffer payload,
        Duration timeout,
        Duration retryFor,
        boolean repeatable) {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
    private static final ByteBuffer NO_PAYLOAD = ByteBuffer.allocate(0);

    /** A request without a payload, with a timeout of 10 s, that is not retried after an unknown outcome. */
    public static <T> Request<T> of(ApiKey api, com.google.protobuf.Message header, Parser<T> response) {
        return new Request<>(api, header, response, NO_PAYLOAD, DEFAULT_TIMEOUT, DEFAULT_TIMEOUT, false);
    }

    public Request<T> withPayload(ByteBuffer bytes) {
        return new Request<>(api, header, response, bytes, timeout, retryFor, repeatable);
    }

    public Request<T> withTimeout(Duration limit) {
        return new Request<>(api, header, response, payload, limit, limit, repeatable);
    }

    /** Gives up on an election sooner than on a leader that is slow. Call it after {@link #withTimeout}. */
    public Request<T> retryingFor(Duration limit) {
        return new Request<>(api, header, response, payload, timeout, limit, repeatable);
    }

    public Request<T> asRepeatable() {
        return new Request<>(api, header, response, payload, timeout, retryFor, true);
    }
}
