package io.raftmq.broker.gateway.remoting.session;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.raftmq.broker.config.Listener;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.net.Connection;
import io.raftmq.broker.net.Protocol;
import io.raftmq.client.wire.FrameDecoder;
import io.raftmq.client.wire.MalformedException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets up the connections of one of the gateway's ports. */
public final class RemotingProtocol implements Protocol {
    private static final Logger LOG = LoggerFactory.getLogger(RemotingProtocol.class);
    private static final int FLUSH_AFTER = 256;

    private final CommandDispatcher dispatcher;
    private final GatewayCounters counters;
    private final int maxFrameBytes;
    private final boolean nameServerPort;
    private final boolean vipPort;
    private final Listener listener;

    public RemotingProtocol(
            CommandDispatcher dispatcher,
            GatewayCounters counters,
            int maxFrameBytes,
            Listener listener,
            boolean nameServerPort,
            boolean vipPort) {
        this.vipPort = vipPort;
        this.listener = listener;
        this.dispatcher = dispatcher;
        this.counters = counters;
        this.maxFrameBytes = maxFrameBytes;
        this.nameServerPort = nameServerPort;
    }

    @Override
    public void install(SocketChannel channel, Connection limits, FrameDecoder.Arrivals arrivals) {
        // A killed process then resets its connections. Clients before 5.1.1 do not notice an orderly close,
        // and would wait for their requests to time out.
        channel.config().setSoLinger(0);
        ClientConnection connection = new ClientConnection(channel, limits, listener, nameServerPort, vipPort);
        counters.connections().incrementAndGet();
        connection.onClose(counters.connections()::decrementAndGet);
        Admission admission = dispatcher.admit(connection);
        channel.pipeline()
                .addLast(
                        new FlushConsolidationHandler(FLUSH_AFTER, true),
                        new CommandDecoder(maxFrameBytes, arrivals, admission),
                        new Inbound(connection, admission));
    }

    private final class Inbound extends SimpleChannelInboundHandler<CommandDecoder.Arrived> {
        private final ClientConnection connection;
        private final Admission admission;

        Inbound(ClientConnection connection, Admission admission) {
            this.admission = admission;
            this.connection = connection;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, CommandDecoder.Arrived arrived) {
            if (arrived.command().isResponse()) {
                RefusedException discarded = arrived.refusal();
                connection.responded(
                        discarded == null ? arrived.command() : Refusals.response(arrived.command(), discarded));
            } else {
                dispatcher.dispatch(connection, admission, arrived);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (cause instanceof IOException) {
                LOG.debug("RocketMQ connection {} closed: {}", connection, cause.toString());
            } else if (cause.getCause() instanceof MalformedException || cause.getCause() instanceof IOException) {
                // Without a readable header or a TLS session there is no request to respond to.
                // Anybody can cause this, so it is only counted.
                counters.malformed().increment();
                LOG.debug("RocketMQ connection {} closed: {}", connection, cause.toString());
            } else {
                LOG.error("RocketMQ connection {}: internal error", connection, cause);
            }
            ctx.close();
        }
    }
}
