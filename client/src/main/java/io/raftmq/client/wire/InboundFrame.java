package io.raftmq.client.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.util.ReferenceCounted;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One frame as it arrived. It may hold a share of the receive buffer: whoever takes it releases it, once its header is
 * parsed and its payload is copied, retained or no longer wanted. Not thread-safe.
 */
public final class InboundFrame implements ReferenceCounted {
    private final int apiId;
    private final int flags;
    private final int correlationId;
    private final ByteBuf header;
    private final ByteBuf payload;
    private final ByteBuf body;
    private final boolean skipped;
    private final boolean ownArray;

    /**
     * @param body header and payload; owned by the new frame
     * @param ownArray whether that lies in an array which no pool takes back
     */
    InboundFrame(int apiId, int flags, int correlationId, int headerLength, ByteBuf body, boolean ownArray) {
        this.apiId = apiId;
        this.flags = flags;
        this.correlationId = correlationId;
        this.body = body;
        this.skipped = false;
        this.ownArray = ownArray;
        this.header = body.slice(body.readerIndex(), headerLength);
        this.payload = body.slice(body.readerIndex() + headerLength, body.readableBytes() - headerLength);
    }

    /** A frame whose bytes were thrown away as they came. */
    InboundFrame(int apiId, int flags, int correlationId) {
        this.apiId = apiId;
        this.flags = flags;
        this.correlationId = correlationId;
        this.body = Unpooled.EMPTY_BUFFER;
        this.header = body;
        this.payload = body;
        this.skipped = true;
        this.ownArray = false;
    }

    /** Whether there was no room for it: only who asked, and for what, is known. */
    public boolean isSkipped() {
        return skipped;
    }

    /** The api number, known to this build or not. */
    public int apiId() {
        return apiId;
    }

    /** The api, or null when this build does not know it. */
    public @Nullable ApiKey<?, ?> api() {
        return ApiKey.of(apiId);
    }

    public int correlationId() {
        return correlationId;
    }

    public boolean isResponse() {
        return (flags & Frame.RESPONSE) != 0;
    }

    public boolean isOneWay() {
        return (flags & Frame.ONE_WAY) != 0;
    }

    public boolean isError() {
        return (flags & Frame.ERROR) != 0;
    }

    /**
     * The header, parsed.
     *
     * @throws MalformedException if it is not a message of that type
     */
    public <T> T header(Parser<T> parser) {
        ByteString bytes = UnsafeByteOperations.unsafeWrap(header.nioBuffer());
        try {
            // Copies what it keeps only where the message has bytes fields; strings are decoded at once.
            return mayBePassedOn() ? parser.parseFrom(bytes) : known(parser).parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedException("the header of api " + apiId + " cannot be parsed: " + e.getMessage());
        }
    }

    /** Then unknown fields are kept. They take many times as much as here, and other requests may wait for long. */
    private boolean mayBePassedOn() {
        ApiKey<?, ?> api = api();
        return isResponse() || (api != null && api.isPassedOn());
    }

    @SuppressWarnings("unchecked") // all headers are of generated classes
    private static <T> Parser<T> known(Parser<T> parser) {
        return (Parser<T>) DiscardUnknownFieldsParser.wrap((Parser<? extends Message>) parser);
    }

    /** Length of the header as it arrived, bytes. */
    public int headerBytes() {
        return header.readableBytes();
    }

    /** The raw payload, a view that is valid until this frame is released; retain it to keep it longer. */
    public ByteBuf payload() {
        return payload;
    }

    /** The raw payload on the heap, where it outlives this frame. */
    public ByteBuffer payloadToKeep() {
        return ownArray ? payload.nioBuffer() : ByteBuffer.wrap(ByteBufUtil.getBytes(payload));
    }

    @Override
    public int refCnt() {
        return body.refCnt();
    }

    @Override
    public InboundFrame retain() {
        body.retain();
        return this;
    }

    @Override
    public InboundFrame retain(int increment) {
        body.retain(increment);
        return this;
    }

    @Override
    public InboundFrame touch() {
        body.touch();
        return this;
    }

    @Override
    public InboundFrame touch(Object hint) {
        body.touch(hint);
        return this;
    }

    @Override
    public boolean release() {
        return body.release();
    }

    @Override
    public boolean release(int decrement) {
        return body.release(decrement);
    }
}
