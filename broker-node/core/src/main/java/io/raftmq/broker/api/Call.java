package io.raftmq.broker.api;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.buffer.ByteBuf;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One request and the way to respond to it. The first response counts and releases the request's bytes. Any thread may
 * respond; the request's bytes are read by one thread at a time, before the response.
 */
public interface Call {
    /** The API, or null if this build does not know it. */
    @Nullable
    ApiKey<?, ?> api();

    /** The API's number on the wire, known to this build or not. */
    int apiId();

    Caller caller();

    /**
     * The parsed header.
     *
     * @throws io.raftmq.client.wire.MalformedException if it is not a message of that type
     */
    <T> T header(Parser<T> parser);

    /** The payload; valid until the call is answered. */
    ByteBuf payload();

    default int payloadBytes() {
        return payload().readableBytes();
    }

    /** The approximate memory that the request takes, in bytes. */
    int size();

    /** Whether the call is unanswered and a response can still reach the client. */
    boolean isOpen();

    /** Runs {@code release} once the call is answered. Set at most once, by the code that reserved something for the call. */
    void whenAnswered(Runnable release);

    /**
     * Asked before stored batches are leased or read. If the caller has no memory for them, the call is failed and the result is
     * false. A native client needs none, since its batches can go from the log's files to the socket.
     */
    default boolean reserve(long storedBytes) {
        return true;
    }

    /** Whether the response may hold that many bytes in memory, instead of regions of the log's files. Asked at most once. */
    default boolean mayCopy(long bytes) {
        return true;
    }

    /** Has the response's header converted before it is sent. Only calls to a partition's leader support it. */
    default void convertAnswer(UnaryOperator<MessageLite> conversion) {}

    default void answer(MessageLite header) {
        answer(header, Payload.EMPTY);
    }

    /** Responds with a header and a payload, which this call now owns. */
    default void answer(MessageLite header, Payload payload) {
        answer(header, payload, () -> {});
    }

    /**
     * As {@link #answer(MessageLite, Payload)}; {@code lost} runs, on any thread, if the response certainly did not reach the
     * client. A response can also be lost without it running.
     */
    void answer(MessageLite header, Payload payload, Runnable lost);

    void fail(Failure failure);

    default void fail(ErrorCode code, String message) {
        fail(Failures.of(code, message));
    }

    /** Fails the request after an internal error, which the code that calls this has logged. */
    default void failForFault() {
        fail(ErrorCode.INTERNAL, "internal error in the broker; see its log");
    }

    /** Releases a request whose client is gone. */
    void abandon();
}
