package io.raftmq.broker.request.routing;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.ReferenceCounted;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.api.Payload;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.api.SliceRegion;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.client.wire.proto.Failure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A front end's request that this node serves itself. The response is copied to the heap by the thread that produces it. */
final class LocalCall<T extends Message> implements Call {
    private static final Logger LOG = LoggerFactory.getLogger(LocalCall.class);
    private static final int OVERHEAD = 512;

    private final Caller caller;
    private final Request<T> request;
    private final ByteBuf payload;
    private final ResponseRoom room;
    private final CompletableFuture<Response<T>> result = new CompletableFuture<>();
    private final AtomicBoolean answered = new AtomicBoolean();
    private volatile @Nullable Runnable whenAnswered;

    LocalCall(Caller caller, Request<T> request, ResponseRoom room) {
        this.room = room;
        this.caller = caller;
        this.request = request;
        this.payload = Unpooled.wrappedBuffer(request.payload().duplicate());
    }

    static int sizeOf(Request<?> request) {
        return OVERHEAD
                + request.header().getSerializedSize()
                + request.payload().remaining();
    }

    CompletableFuture<Response<T>> result() {
        return result;
    }

    @Override
    public ApiKey<?, ?> api() {
        return request.api();
    }

    @Override
    public int apiId() {
        return request.api().id();
    }

    @Override
    public Caller caller() {
        return caller;
    }

    @Override
    public <H> H header(Parser<H> parser) {
        return as(parser, request.header());
    }

    /** The message itself if it has the parser's type; otherwise what its bytes would give on the wire. */
    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // each message type has one parser
    private static <H> H as(Parser<H> parser, MessageLite message) {
        if (message.getParserForType() == parser) {
            return (H) message;
        }
        try {
            return parser.parseFrom(message.toByteString());
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedException("the header cannot be parsed: " + e.getMessage());
        }
    }

    @Override
    public ByteBuf payload() {
        return payload;
    }

    @Override
    public int size() {
        return sizeOf(request);
    }

    @Override
    public boolean isOpen() {
        return caller.isOpen() && !result.isDone();
    }

    @Override
    public void whenAnswered(Runnable release) {
        whenAnswered = release;
    }

    @Override
    public void answer(MessageLite header, Payload parts, Runnable lost) {
        boolean delivered = false;
        try {
            if (finish()) {
                delivered = result.complete(new Response<>(as(request.api().response(), header), copy(parts)));
            }
        } catch (IOException | RuntimeException e) {
            LOG.error("{}: the response cannot be read", this, e);
            result.completeExceptionally(new CallFailedException(Failures.notLeader(
                    ErrorCode.INTERNAL, "the response cannot be read: " + e.getMessage(), null, true)));
        } finally {
            parts.release();
            if (!delivered) {
                lost.run();
            }
        }
    }

    /** File regions come only from the reader threads, which may block. */
    private static ByteBuffer copy(Payload payload) throws IOException {
        byte[] bytes = new byte[Math.toIntExact(payload.length())];
        ByteBuf into = Unpooled.wrappedBuffer(bytes).clear();
        for (ReferenceCounted part : payload.parts()) {
            if (part instanceof SliceRegion region) {
                region.read(0, into, Math.toIntExact(region.count()));
            } else {
                into.writeBytes(((ByteBuf) part).duplicate());
            }
        }
        return ByteBuffer.wrap(bytes);
    }

    @Override
    public void fail(Failure failure) {
        if (finish()) {
            result.completeExceptionally(new CallFailedException(failure));
        }
    }

    @Override
    public boolean reserve(long storedBytes) {
        boolean fits = room.reserve(storedBytes);
        if (!fits) {
            fail(Failures.noResponseMemory(storedBytes));
        }
        return fits;
    }

    @Override
    public void abandon() {
        fail(ErrorCode.NOT_READY, "the client has disconnected");
    }

    private boolean finish() {
        if (!answered.compareAndSet(false, true)) {
            return false;
        }
        Runnable release = whenAnswered;
        if (release != null) {
            release.run();
        }
        return true;
    }

    @Override
    public String toString() {
        return request.api() + " from " + caller;
    }
}
