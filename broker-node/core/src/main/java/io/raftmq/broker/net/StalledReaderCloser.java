package io.raftmq.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.raftmq.broker.api.Recipient;
import io.raftmq.store.threads.Periodic;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells a {@link Recipient} whether its client reads, and closes the connection if it keeps others waiting. */
final class StalledReaderCloser extends ChannelOutboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(StalledReaderCloser.class);

    /** More than the pings and heartbeats of an HTTP/2 connection whose streams are blocked. */
    private static final int MIN_PROGRESS_BYTES = 4 << 10;

    private final Recipient recipient;
    private long written;
    private long sentBefore;

    private StalledReaderCloser(Recipient recipient) {
        this.recipient = recipient;
    }

    static Recipient watch(Channel channel, Recipient recipient) {
        channel.pipeline().addFirst(new StalledReaderCloser(recipient));
        return recipient;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        Periodic ticks = Periodic.start(ctx.executor(), () -> tick(ctx), 1, 1, TimeUnit.SECONDS);
        ctx.channel().closeFuture().addListener(closed -> ticks.cancel());
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        written += message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
        var unused = ctx.write(message, promise);
    }

    private void tick(ChannelHandlerContext ctx) {
        Channel channel = ctx.channel();
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        if (pending == null) {
            return;
        }
        long sent = written - pending.totalPendingWriteBytes() + pending.currentProgress();
        if (recipient.tick(sent - sentBefore >= MIN_PROGRESS_BYTES)) {
            LOG.warn(
                    "closing the connection from {}: it is not reading its responses, and others are waiting for"
                            + " net.max-response-memory",
                    ProxyProtocol.remoteAddress(channel));
            var unused = ctx.close();
        }
        sentBefore = sent;
    }
}
