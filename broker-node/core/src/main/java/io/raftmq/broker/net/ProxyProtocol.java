package io.raftmq.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ProtocolDetectionState;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import io.raftmq.broker.config.TrustedProxies;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a client's address from the PROXY protocol header (version 1 or 2) of a trusted load balancer. The header precedes TLS. It is
 * optional, since nodes and tools may share a host with the balancer. Thread-safe.
 */
public final class ProxyProtocol {
    /** Connections count against the node's limits only once their address is known. */
    static final int MAX_UNDECIDED = 4_096;

    static final int HEADER_SECONDS = 10;

    private static final Logger LOG = LoggerFactory.getLogger(ProxyProtocol.class);
    private static final AttributeKey<InetSocketAddress> CLIENT = AttributeKey.valueOf("raftmq.proxied-client");
    private static final int MAX_TLV_BYTES = 4_096;
    private static final long WARN_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final TrustedProxies trusted;
    private final Semaphore undecided = new Semaphore(MAX_UNDECIDED);
    private final AtomicLong warnedNanos = new AtomicLong(System.nanoTime() - WARN_EVERY_NANOS);

    public ProxyProtocol(TrustedProxies trusted) {
        this.trusted = trusted;
    }

    /** The client's address, also behind a load balancer. */
    public static SocketAddress remoteAddress(Channel channel) {
        InetSocketAddress client = channel.attr(CLIENT).get();
        return client != null ? client : channel.remoteAddress();
    }

    /** Runs {@code then} once {@link #remoteAddress} is final, before any of the client's bytes pass; never after a bad header. */
    public void identify(Channel channel, Runnable then) {
        if (!(channel.remoteAddress() instanceof InetSocketAddress peer && trusted.contains(peer.getAddress()))) {
            channel.pipeline().addFirst(new Untrusted());
            then.run();
        } else if (undecided.tryAcquire()) {
            channel.pipeline().addFirst(new Header(then));
        } else {
            channel.eventLoop().execute(() -> {
                var unused = channel.close();
            });
        }
    }

    private void refuse(ChannelHandlerContext ctx, String why) {
        long last = warnedNanos.get();
        long now = System.nanoTime();
        if (now - last >= WARN_EVERY_NANOS && warnedNanos.compareAndSet(last, now)) {
            LOG.warn("closing the connection from {}: {}", ctx.channel().remoteAddress(), why);
        }
        var unused = ctx.close();
    }

    /** Only explains the mistake: every protocol refuses a header that gets past it as malformed. */
    private final class Untrusted extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (message instanceof ByteBuf bytes
                    && HAProxyMessageDecoder.detectProtocol(bytes).state() == ProtocolDetectionState.DETECTED) {
                bytes.release();
                refuse(ctx, "it sent a PROXY protocol header, but is not in net.trusted-proxies");
            } else {
                ctx.pipeline().remove(this);
                ctx.fireChannelRead(message);
            }
        }
    }

    /** Looks at the first bytes. If they begin a header, it puts Netty's decoder in front of itself, and awaits the result. */
    private final class Header extends ChannelInboundHandlerAdapter {
        private final Runnable then;
        private final ByteBuf first = Unpooled.buffer(0);
        private @Nullable Future<?> timeout;
        private boolean decoding;

        Header(Runnable then) {
            this.then = then;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            timeout = ctx.executor().schedule(() -> giveUp(ctx), HEADER_SECONDS, TimeUnit.SECONDS);
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext ctx) {
            Objects.requireNonNull(timeout).cancel(false);
            first.release();
            undecided.release();
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            try {
                if (message instanceof HAProxyMessage header) {
                    accept(ctx, header);
                } else if (!decoding) {
                    first.writeBytes((ByteBuf) message);
                    detect(ctx);
                }
            } finally {
                ReferenceCountUtil.release(message);
            }
        }

        private void detect(ChannelHandlerContext ctx) {
            ProtocolDetectionState state =
                    HAProxyMessageDecoder.detectProtocol(first).state();
            if (state == ProtocolDetectionState.DETECTED) {
                decoding = true;
                ctx.pipeline()
                        .addFirst(new HAProxyMessageDecoder(MAX_TLV_BYTES))
                        .fireChannelRead(first.retain());
            } else if (state == ProtocolDetectionState.INVALID) {
                withoutHeader(ctx);
            }
        }

        /** The balancer's own connections, such as health checks, name no client. */
        private void accept(ChannelHandlerContext ctx, HAProxyMessage header) {
            String source = header.sourceAddress();
            InetAddress address = source == null ? null : NetUtil.createInetAddressFromIpAddressString(source);
            if (address != null) {
                ctx.channel().attr(CLIENT).set(new InetSocketAddress(address, header.sourcePort()));
            }
            then.run();
            ctx.pipeline().remove(this);
        }

        private void withoutHeader(ChannelHandlerContext ctx) {
            then.run();
            ByteBuf bytes = ctx.alloc().buffer(first.readableBytes()).writeBytes(first);
            ctx.pipeline().remove(this);
            if (bytes.isReadable()) {
                ctx.fireChannelRead(bytes);
            } else {
                bytes.release();
            }
        }

        private void giveUp(ChannelHandlerContext ctx) {
            if (decoding) {
                refuse(ctx, "its PROXY protocol header is incomplete");
            } else {
                withoutHeader(ctx);
                ctx.pipeline().fireChannelReadComplete(); // flushes wait for the end of a read
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (cause instanceof IOException) {
                var unused = ctx.close();
            } else {
                refuse(ctx, "its PROXY protocol header is malformed");
            }
        }
    }
}
