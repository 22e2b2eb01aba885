package io.raftmq.broker.api;

import com.google.protobuf.Message;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.Failure;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A request for {@link BrokerApi}.
 *
 * @param payload not changed while the request is in flight
 * @param timeout how long to try, not counting the wait of a long poll
 * @param retryFor how long after the first failure it is still retried
 * @param memory counts the messages of the response; null for the node's own reads, which are made one at a time
 * @param retryIf asked on the caller's event loop before each retry, with the failure that the request would otherwise end with
 */
public record Request<T extends Message>(
        ApiKey<?, T> api,
        Message header,
        ByteBuffer payload,
        Duration timeout,
        Duration retryFor,
        @Nullable ReservedMemory memory,
        Predicate<Failure> retryIf) {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
    private static final ByteBuffer NO_PAYLOAD = ByteBuffer.allocate(0);

    /** A request without a payload, with a timeout of 10 s. */
    public static <Q extends Message, T extends Message> Request<T> of(ApiKey<Q, T> api, Q header) {
        return new Request<>(api, header, NO_PAYLOAD, DEFAULT_TIMEOUT, DEFAULT_TIMEOUT, null, failure -> true);
    }

    /** A request for messages then waits for memory, and fails with BUSY if there is none in time. Other requests ignore it. */
    public Request<T> into(@Nullable ReservedMemory reserved) {
        return new Request<>(api, header, payload, timeout, retryFor, reserved, retryIf);
    }

    public Request<T> withHeader(Message other) {
        return new Request<>(api, other, payload, timeout, retryFor, memory, retryIf);
    }

    public Request<T> withPayload(ByteBuffer bytes) {
        return new Request<>(api, header, bytes, timeout, retryFor, memory, retryIf);
    }

    public Request<T> withTimeout(Duration limit) {
        return new Request<>(api, header, payload, limit, limit, memory, retryIf);
    }

    /** Gives up on an election sooner than on a leader that is slow. Call it after {@link #withTimeout}. */
    public Request<T> retryingFor(Duration limit) {
        return new Request<>(api, header, payload, timeout, limit, memory, retryIf);
    }

    public Request<T> retryingIf(Predicate<Failure> condition) {
        return new Request<>(api, header, payload, timeout, retryFor, memory, condition);
    }
}
