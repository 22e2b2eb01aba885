package io.raftmq.broker.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.flush.FlushConsolidationHandler;

/** Lets the frames of all tasks that are queued on the event loop share one socket write. It uses no timer, and flushes before a close. */
final class BatchedFlush extends FlushConsolidationHandler {
    BatchedFlush() {
        super(DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true);
    }

    /** A full buffer must mean that the peer is slow, since that stops reading and deliveries. */
    @Override
    public void flush(ChannelHandlerContext ctx) throws Exception {
        if (ctx.channel().isWritable()) {
            super.flush(ctx);
        } else {
            ctx.flush();
        }
    }
}
