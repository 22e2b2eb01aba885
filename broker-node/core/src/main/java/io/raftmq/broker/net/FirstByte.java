package io.raftmq.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.raftmq.client.wire.BadFrameException;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.Frame;
import java.util.List;
import java.util.function.Supplier;

/**
 * Tells by its first byte whether a connection speaks TLS, and makes room for what it speaks. The byte with which TLS begins would make a
 * frame of 352 MiB, which is beyond every bound. Until then nothing is kept for the connection that it would not have without TLS.
 */
final class FirstByte extends ByteToMessageDecoder {
    private static final byte HANDSHAKE = 0x16;

    private final Supplier<SslHandler> tls;
    private final boolean required;
    private boolean refused;

    FirstByte(Supplier<SslHandler> tls, boolean required) {
        this.tls = tls;
        this.required = required;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (refused) {
            in.skipBytes(in.readableBytes());
        } else if (in.getByte(in.readerIndex()) == HANDSHAKE) {
            ctx.pipeline().addAfter(ctx.name(), null, new SliceReader());
            ctx.pipeline().replace(this, null, tls.get());
        } else if (!required) {
            ctx.pipeline().remove(this);
        } else if (in.readableBytes() >= Frame.PREAMBLE) {
            refuse(in);
        }
    }

    /** Answers the first request, so that a client which knows nothing of TLS can tell its user. */
    private void refuse(ByteBuf in) {
        refused = true;
        int apiId = in.getUnsignedShort(in.readerIndex() + 6);
        int correlationId = in.getInt(in.readerIndex() + 8);
        in.skipBytes(in.readableBytes());
        throw new BadFrameException(
                ErrorCode.TLS_REQUIRED,
                apiId,
                correlationId,
                "this node accepts only TLS connections; enable TLS in the client");
    }
}
