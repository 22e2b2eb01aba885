package io.raftmq.broker.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;

/** Closes a connection that is unused, or whose client has stopped reading, and applies backpressure when the socket is full. */
final class IdleCloser extends ChannelInboundHandlerAdapter {
    private final Connection connection;
    private final NetCounters counters;

    IdleCloser(Connection connection, NetCounters counters) {
        this.connection = connection;
        this.counters = counters;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        connection.settleReading();
        ctx.fireChannelWritabilityChanged();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof IdleStateEvent idle && (isUnused(idle) || isUnread(ctx.channel(), idle))) {
            counters.idleClosed.increment();
            ctx.close();
        }
    }

    private boolean isUnused(IdleStateEvent idle) {
        return idle.state() == IdleState.READER_IDLE && connection.inFlight() == 0;
    }

    /** Whether the client read none of its pending responses since the last such event; the first event cannot tell. */
    private static boolean isUnread(Channel channel, IdleStateEvent idle) {
        ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
        return idle.state() == IdleState.WRITER_IDLE && !idle.isFirst() && waiting != null && !waiting.isEmpty();
    }
}
