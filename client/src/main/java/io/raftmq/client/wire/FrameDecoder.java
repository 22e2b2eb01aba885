package io.raftmq.client.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Cuts the byte stream of one connection into {@link InboundFrame}s. A frame's length is checked as soon as its
 * preamble is here, before room for it is made. After the first bad frame, which is reported as a
 * {@link BadFrameException} through {@code exceptionCaught}, everything further is thrown away unread.
 */
public final class FrameDecoder extends ByteToMessageDecoder {
    private static final int AFTER_LENGTH = Frame.PREAMBLE - 4;
    private static final int VERSION_AT = 4;
    private static final int FLAGS_AT = 5;
    private static final int API_AT = 6;
    private static final int CORRELATION_AT = 8;
    private static final int HEADER_LENGTH_AT = 12;
    /** A frame that is a smaller part of the receive buffer than this is copied out, lest it keeps all of that while it waits. */
    private static final int SMALLEST_SHARE = 16;

    /**
     * A longer frame takes several reads, and is gathered in a buffer of its own. The receive buffer would grow to its size by
     * doubling, with a copy each time.
     */
    private static final int ONE_READ = 64 << 10;

    /** What is allocated on the strength of a preamble alone; the rest, as it comes. */
    private static final int FIRST_ALLOCATION = 2 << 20;

    private final int maxLength;
    private final Arrivals arrivals;
    private final boolean toHeap;
    private boolean broken;
    private boolean arriving;
    private @Nullable InboundFrame skipped;
    private int toSkip;

    /** The long frame that is coming, with its preamble; whole when it has reached its greatest capacity. */
    private @Nullable ByteBuf gathered;

    /** Hears of frames that come in parts: those that came lie in memory until the rest is here. */
    public interface Arrivals {
        /** For whom it makes no difference. */
        Arrivals IGNORED = new Arrivals() {
            @Override
            public boolean begins(int bytes, int apiId, int correlationId) {
                return true;
            }

            @Override
            public void ended() {}
        };

        /**
         * The first part of a frame of so many bytes is here. Answers whether the rest is to be kept as it comes; otherwise the
         * frame is handed on as {@link InboundFrame#isSkipped skipped} once it has passed.
         *
         * @throws BadFrameException if nothing more is to be read
         */
        boolean begins(int bytes, int apiId, int correlationId);

        /** The frame that was to be kept is whole. */
        void ended();
    }

    /**
     * For who keeps payloads: long frames are gathered on the heap, where {@link InboundFrame#payloadToKeep} need not copy them.
     *
     * @param maxLength the greatest value of a frame's length field that is accepted, bytes
     */
    public FrameDecoder(int maxLength) {
        this(maxLength, Arrivals.IGNORED, true);
    }

    /** For who is soon done with payloads, which stay in pooled memory; {@code arrivals} is called on the connection's event loop. */
    public FrameDecoder(int maxLength, Arrivals arrivals) {
        this(maxLength, arrivals, false);
    }

    private FrameDecoder(int maxLength, Arrivals arrivals, boolean toHeap) {
        this.toHeap = toHeap;
        this.maxLength = maxLength;
        this.arrivals = arrivals;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (broken) {
            in.skipBytes(in.readableBytes());
            return;
        }
        if (skipped != null) {
            skip(in, skipped, out);
            return;
        }
        if (gathered != null) {
            gather(in, gathered, out);
            return;
        }
        if (in.readableBytes() < Frame.PREAMBLE) {
            return;
        }
        int at = in.readerIndex();
        int length = in.getInt(at);
        int apiId = in.getUnsignedShort(at + API_AT);
        int correlationId = in.getInt(at + CORRELATION_AT);
        int headerLength = in.getInt(at + HEADER_LENGTH_AT);
        String problem = null;
        ErrorCode code = ErrorCode.MALFORMED;
        if (in.getByte(at + VERSION_AT) != Frame.VERSION) {
            code = ErrorCode.UNSUPPORTED_VERSION;
            problem = "unsupported frame version " + in.getByte(at + VERSION_AT) + "; this build uses " + Frame.VERSION;
        } else if (length > maxLength) {
            code = ErrorCode.FRAME_TOO_LARGE;
            problem = "a frame of " + length + " bytes is too large; the limit is " + maxLength;
        } else if (length < AFTER_LENGTH || headerLength < 0 || headerLength > length - AFTER_LENGTH) {
            problem = "frame length " + length + " and header length " + headerLength + " are inconsistent";
        }
        if (problem != null) {
            throw giveUp(in, new BadFrameException(code, apiId, correlationId, problem));
        }
        if (in.readableBytes() < length + 4) {
            if (!arriving && !begin(in, length + 4, apiId, correlationId)) {
                toSkip = length + 4;
                skipped = new InboundFrame(apiId, in.getByte(at + FLAGS_AT), correlationId);
                skip(in, skipped, out);
            } else if (length > ONE_READ) {
                gathered = roomFor(length + 4, ctx.alloc());
                gather(in, gathered, out);
            }
            return;
        }
        out.add(whole(take(in, length + 4), false));
    }

    private ByteBuf roomFor(int bytes, ByteBufAllocator pool) {
        int first = Math.min(bytes, FIRST_ALLOCATION);
        return toHeap ? Unpooled.buffer(first, bytes) : pool.directBuffer(first, bytes);
    }

    private void gather(ByteBuf in, ByteBuf frame, List<Object> out) {
        frame.writeBytes(in, Math.min(in.readableBytes(), frame.maxWritableBytes()));
        if (frame.maxWritableBytes() == 0) {
            gathered = null;
            out.add(whole(frame, toHeap));
        }
    }

    /** @param frame from its preamble on, which was checked */
    private InboundFrame whole(ByteBuf frame, boolean ownArray) {
        if (arriving) {
            arriving = false;
            arrivals.ended();
        }
        int flags = frame.getByte(FLAGS_AT);
        int apiId = frame.getUnsignedShort(API_AT);
        int correlationId = frame.getInt(CORRELATION_AT);
        int headerLength = frame.getInt(HEADER_LENGTH_AT);
        return new InboundFrame(apiId, flags, correlationId, headerLength, frame.skipBytes(Frame.PREAMBLE), ownArray);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        if (gathered != null) {
            gathered.release();
            gathered = null;
        }
    }

    private void skip(ByteBuf in, InboundFrame frame, List<Object> out) {
        int here = Math.min(toSkip, in.readableBytes());
        in.skipBytes(here);
        toSkip -= here;
        if (toSkip == 0) {
            skipped = null;
            out.add(frame);
        }
    }

    private boolean begin(ByteBuf in, int bytes, int apiId, int correlationId) {
        try {
            arriving = arrivals.begins(bytes, apiId, correlationId);
            return arriving;
        } catch (BadFrameException refused) {
            throw giveUp(in, refused);
        }
    }

    private BadFrameException giveUp(ByteBuf in, BadFrameException why) {
        broken = true;
        in.skipBytes(in.readableBytes());
        return why;
    }

    private static ByteBuf take(ByteBuf in, int bytes) {
        return bytes < in.capacity() / SMALLEST_SHARE ? in.readBytes(bytes) : in.readRetainedSlice(bytes);
    }
}
