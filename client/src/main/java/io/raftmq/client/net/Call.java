package io.raftmq.client.net;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.util.Timeout;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.InboundFrame;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One request on its way. Everything but the future belongs to the connection's event loop. */
final class Call<T extends Message> {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    final ApiKey<?, T> api;
    /** The only node that may get it, or {@link Connections#ANY_NODE}. */
    int nodeId = Connections.ANY_NODE;

    final MessageLite header;
    final CompletableFuture<Reply<T>> future = new CompletableFuture<>();
    private @Nullable ByteBuf payload;
    private @Nullable Timeout timeout;
    private int correlationId;
    private boolean written;

    /** @param payload owned by the call */
    Call(ApiKey<?, T> api, MessageLite header, @Nullable ByteBuf payload) {
        this.api = api;
        this.header = header;
        this.payload = payload;
    }

    /** Hands the payload over to be written; after this the broker may act on the request. */
    @Nullable
    ByteBuf takeForWriting(int withCorrelationId) {
        correlationId = withCorrelationId;
        written = true;
        ByteBuf taken = payload;
        payload = null;
        return taken;
    }

    int correlationId() {
        return correlationId;
    }

    boolean isWritten() {
        return written;
    }

    void timeout(@Nullable Timeout armed) {
        timeout = armed;
    }

    boolean isDone() {
        return future.isDone();
    }

    /** @throws io.raftmq.client.wire.MalformedException if the answer cannot be parsed */
    void succeed(InboundFrame frame) {
        T answer = frame.header(api.response());
        ByteBuffer payload = frame.payload().isReadable() ? frame.payloadToKeep() : NOTHING;
        settle();
        future.complete(new Reply<>(answer, payload));
    }

    void fail(RequestException failure) {
        settle();
        future.completeExceptionally(failure);
    }

    private void settle() {
        if (timeout != null) {
            timeout.cancel();
        }
        if (payload != null) {
            payload.release();
            payload = null;
        }
    }
}
