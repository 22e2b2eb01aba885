package io.raftmq.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.raftmq.broker.api.LentBuffer;
import io.raftmq.broker.api.SliceRegion;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;

/**
 * Takes the log's slices through memory, piece by piece, since TLS must have the bytes in hand. The next pieces are read when those before
 * them have left for the socket, so a slow client costs {@link #MOST_ON_THE_WAY} however much it asked for. What is written behind a slice waits
 * for it, and counts in the channel's writability. What lies in a {@link LentBuffer} goes the same way: encrypted at once, it would move from
 * memory that is bounded to memory that is not.
 */
final class SliceReader extends ChannelOutboundHandlerAdapter {
    static final int MOST_ON_THE_WAY = 256 << 10;

    private static final int PIECE = 64 << 10;

    /** Without spare response memory, one piece of this size is in flight at a time. */
    private static final int SMALL_PIECE = 16 << 10;

    @SuppressWarnings("NullAway.Init") // made as soon as the channel is known
    private PendingWriteQueue waiting;

    private long sentOfFirst;
    private int onTheWay;

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        waiting = new PendingWriteQueue(ctx);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        waiting.removeAndFailAll(new ClosedChannelException());
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (waiting.isEmpty() && !goesInPieces(message)) {
            ctx.write(message, promise);
        } else {
            waiting.add(message, promise);
        }
    }

    private static boolean goesInPieces(Object message) {
        return message instanceof SliceRegion
                || (message instanceof ByteBuf part && part.unwrap() instanceof LentBuffer);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        sendOn(ctx);
        ctx.flush();
    }

    private void sendOn(ChannelHandlerContext ctx) {
        try {
            while (waiting.current() != null) {
                if (!goesInPieces(waiting.current())) {
                    waiting.removeAndWrite();
                } else if (onTheWay >= MOST_ON_THE_WAY || !sendNext(ctx)) {
                    return;
                }
            }
        } catch (IOException | RuntimeException | Error e) {
            // Half of an answer is out: the connection is of no more use.
            waiting.removeAndFailAll(e);
            ctx.close();
        }
    }

    /** Returns false if it has to wait for the pieces in flight. */
    private boolean sendNext(ChannelHandlerContext ctx) throws IOException {
        Connection connection = ctx.channel().attr(WireServer.CONNECTION).get();
        boolean spare = connection == null || connection.responses().takeSpare(PIECE);
        if (!spare && onTheWay > 0) {
            return false;
        }
        ChannelPromise written = ctx.newPromise();
        if (spare && connection != null) {
            written.addListener(done -> connection.responses().releaseSpare(PIECE));
        }
        try {
            sendPiece(ctx, waiting.current(), spare ? PIECE : SMALL_PIECE, written);
        } catch (IOException | RuntimeException | Error e) {
            written.tryFailure(e);
            throw e;
        }
        return true;
    }

    private void sendPiece(ChannelHandlerContext ctx, Object first, int maxBytes, ChannelPromise written)
            throws IOException {
        long left =
                first instanceof SliceRegion region ? region.count() - sentOfFirst : ((ByteBuf) first).readableBytes();
        int length = (int) Math.min(maxBytes, left);
        ByteBuf piece = ctx.alloc().heapBuffer(length);
        try {
            if (first instanceof SliceRegion region) {
                region.read(sentOfFirst, piece, length);
            } else {
                piece.writeBytes((ByteBuf) first, length);
            }
        } catch (IOException | RuntimeException | Error e) {
            piece.release();
            throw e;
        }
        sentOfFirst += length;
        onTheWay += length;
        if (length == left) {
            sentOfFirst = 0;
            tell(written, waiting.remove());
        }
        written.addListener(done -> {
            onTheWay -= length;
            if (done.isSuccess() && waiting.current() != null) {
                flush(ctx);
            }
        });
        ctx.write(piece, written);
    }

    private static void tell(ChannelPromise written, ChannelPromise whole) {
        written.addListener(done -> {
            if (done.isSuccess()) {
                whole.trySuccess();
            } else {
                whole.tryFailure(done.cause());
            }
        });
    }
}
