package io.raftmq.broker.gateway.grpc.session;

import io.grpc.Attributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import io.raftmq.broker.net.PortTls;
import io.raftmq.broker.net.ProxyProtocol;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** Admits a connection within the node's limits, and tells TLS from plaintext by its first byte. */
final class Negotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
    static final Attributes.Key<GrpcConnection> CONNECTION = Attributes.Key.create("raftmq.connection");

    private static final byte TLS_HANDSHAKE = 0x16;

    private final InternalProtocolNegotiator.ProtocolNegotiator plaintext =
            InternalProtocolNegotiators.serverPlaintext();
    private final ServerContext server;
    private final Supplier<SslHandler> tls;

    Negotiator(ServerContext server) throws IOException {
        this.server = server;
        PortTls configured = server.node().server().tls();
        SslContext fallback = configured.isOn() ? null : SelfSignedCertificate.newContext();
        this.tls = () -> configured.newServerHandler(fallback);
    }

    @Override
    public AsciiString scheme() {
        return plaintext.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return new FirstByte(grpc);
    }

    @Override
    public void close() {
        plaintext.close();
    }

    private final class FirstByte extends ByteToMessageDecoder {
        private final GrpcHttp2ConnectionHandler grpc;
        private @Nullable GrpcConnection connection;

        FirstByte(GrpcHttp2ConnectionHandler grpc) {
            this.grpc = grpc;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            server.node().server().proxies().identify(ctx.channel(), () -> admit(ctx));
        }

        private void admit(ChannelHandlerContext ctx) {
            Channel channel = ctx.channel();
            if (ProxyProtocol.remoteAddress(channel) instanceof InetSocketAddress remote
                    && server.node().server().admit(channel, remote.getAddress())) {
                connection = new GrpcConnection(server, channel, remote);
            } else {
                ctx.executor().execute(ctx::close);
            }
        }

        /** The library's event would start HTTP/2 at once, before it is known whether to encrypt it. */
        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
            if (!(event instanceof ProtocolNegotiationEvent)) {
                super.userEventTriggered(ctx, event);
            }
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
            GrpcConnection admitted = connection;
            if (admitted == null) {
                in.skipBytes(in.readableBytes());
                return;
            }
            ctx.pipeline().addAfter(ctx.name(), null, plaintext.newHandler(grpc));
            if (in.getByte(in.readerIndex()) == TLS_HANDSHAKE) {
                ctx.pipeline().addAfter(ctx.name(), null, withAlpn(tls.get()));
                admitted.markEncrypted();
            }
            ctx.fireUserEventTriggered(InternalProtocolNegotiationEvent.withAttributes(
                    InternalProtocolNegotiationEvent.getDefault(),
                    Attributes.newBuilder().set(CONNECTION, admitted).build()));
            ctx.pipeline().remove(this);
        }
    }

    private static SslHandler withAlpn(SslHandler handler) {
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        handler.engine().setSSLParameters(parameters);
        return handler;
    }
}
