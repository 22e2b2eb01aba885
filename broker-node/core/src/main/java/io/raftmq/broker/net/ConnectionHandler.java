package io.raftmq.broker.net;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Failures;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.BadFrameException;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.InboundFrame;
import io.raftmq.client.wire.OutboundFrame;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The end of one connection's pipeline: requests go to the {@link RequestHandler}, whatever is no request ends it. */
final class ConnectionHandler extends SimpleChannelInboundHandler<InboundFrame> {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);
    private static final int RETRY_WHEN_FULL_MS = 100;
    /** What an empty request costs in memory, roughly. */
    private static final int OVERHEAD = 512;
    /** A header is held as it came, and as what it says. */
    private static final int HEADER_COPIES = 2;
    /** The largest are subscriptions. Its objects take many times as much. */
    private static final int MOST_HEADER_BYTES = 4 << 20;

    /** So long a stranger may take to log in; else he could hold the connections that others need. */
    static final int LOGIN_MS = 10_000;

    private final RequestHandler handler;
    private final Connection connection;
    private final NetCounters counters;
    private final ProcessPauses pauses;

    ConnectionHandler(RequestHandler handler, Connection connection, NetCounters counters, ProcessPauses pauses) {
        super(false);
        this.handler = handler;
        this.connection = connection;
        this.counters = counters;
        this.pauses = pauses;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        if (handler.isStranger(connection)) {
            var patience = ctx.executor().schedule(() -> endStranger(ctx), LOGIN_MS, TimeUnit.MILLISECONDS);
            ctx.channel().closeFuture().addListener(closed -> patience.cancel(false));
        }
    }

    private void endStranger(ChannelHandlerContext ctx) {
        if (handler.isStranger(connection)) {
            counters.refused.increment();
            ctx.close();
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, InboundFrame frame) {
        if (frame.isResponse()) {
            frame.release();
            reject(
                    ctx,
                    new BadFrameException(
                            ErrorCode.MALFORMED,
                            frame.apiId(),
                            frame.correlationId(),
                            "expected a request frame, but received a response"));
            return;
        }
        if (frame.headerBytes() > MOST_HEADER_BYTES) {
            frame.release();
            reject(
                    ctx,
                    new BadFrameException(
                            ErrorCode.FRAME_TOO_LARGE,
                            frame.apiId(),
                            frame.correlationId(),
                            "the header has " + frame.headerBytes() + " bytes; the limit is " + MOST_HEADER_BYTES));
            return;
        }
        counters.requests.increment();
        int size =
                OVERHEAD + HEADER_COPIES * frame.headerBytes() + frame.payload().readableBytes();
        Call call = new WireCall(frame, connection, size, counters.apis());
        if (connection.take(size) && !frame.isSkipped()) {
            if (frame.api() == ApiKey.PRODUCE && !frame.isOneWay() && pauses.mayHaveTimedOut(System.nanoTime())) {
                // A producer that still waits resends it.
                call.fail(ProcessPauses.refusal());
            } else {
                handler.handle(call);
            }
        } else {
            counters.refused.increment();
            // What was thrown away on its way costs the network again: then the client waits longer each time.
            int retryMs = frame.isSkipped() ? 0 : RETRY_WHEN_FULL_MS;
            call.fail(Failures.of(ErrorCode.BUSY, "the node's request memory is full; retry later", retryMs));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof BadFrameException bad) {
            reject(ctx, bad);
        } else if (cause.getCause() instanceof SSLException) {
            // The client is told by TLS itself; a log would be any stranger's to fill.
            counters.malformed.increment();
            LOG.debug("connection {}: TLS handshake failed: {}", connection, cause.getMessage());
            ctx.close();
        } else {
            if (!(cause instanceof IOException)) {
                LOG.warn("connection {}: closed after an unexpected error", connection, cause);
            }
            ctx.close();
        }
    }

    private void reject(ChannelHandlerContext ctx, BadFrameException bad) {
        counters.malformed.increment();
        ctx.writeAndFlush(OutboundFrame.failure(
                        bad.apiId(), bad.correlationId(), Failures.of(bad.code(), String.valueOf(bad.getMessage()))))
                .addListener(ChannelFutureListener.CLOSE);
    }
}
