package io.raftmq.broker.gateway.remoting.session;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.CommandCodec;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.wire.FrameDecoder;
import io.raftmq.client.wire.MalformedException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns a connection's bytes into commands. Lengths are checked before anything is allocated. The body of a frame that is too
 * large, or that the node has no memory for, is discarded as it arrives, and the request is refused.
 */
final class CommandDecoder extends ByteToMessageDecoder {
    /** A header up to this size is read even without memory for the frame, so that the request can be refused. */
    private static final int SMALL_HEADER = 64 << 10;

    private final int maxFrameBytes;
    private final FrameDecoder.Arrivals arrivals;
    private final Admission admission;
    private CommandCodec.@Nullable Preamble preamble;
    private @Nullable RefusedException refusal;
    private @Nullable Command command;
    private int bodyRead;
    private boolean broken;

    /** A command and the bytes that it took on the wire; with a refusal, it has no body. */
    record Arrived(Command command, int bytes, @Nullable RefusedException refusal) {}

    CommandDecoder(int maxFrameBytes, FrameDecoder.Arrivals arrivals, Admission admission) {
        this.maxFrameBytes = maxFrameBytes;
        this.arrivals = arrivals;
        this.admission = admission;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (broken) {
            in.skipBytes(in.readableBytes());
            return;
        }
        try {
            read(in, out);
        } catch (MalformedException e) {
            broken = true;
            throw e;
        }
    }

    private void read(ByteBuf in, List<Object> out) {
        CommandCodec.Preamble lengths = preamble;
        if (lengths == null) {
            if (in.readableBytes() < CommandCodec.PREAMBLE) {
                return;
            }
            lengths = begin(CommandCodec.preamble(in.readInt(), in.readInt()));
        }
        Command current = command;
        if (current == null) {
            if (in.readableBytes() < lengths.headerBytes()) {
                return;
            }
            byte[] header = new byte[lengths.headerBytes()];
            in.readBytes(header);
            current = CommandCodec.header(lengths.binary(), header);
            current = refusal == null ? current.withBody(new byte[lengths.bodyBytes()]) : current;
            command = current;
        }
        int part = Math.min(in.readableBytes(), lengths.bodyBytes() - bodyRead);
        if (refusal == null) {
            in.readBytes(current.body(), bodyRead, part);
        } else {
            in.skipBytes(part);
        }
        bodyRead += part;
        if (bodyRead == lengths.bodyBytes()) {
            out.add(new Arrived(current, lengths.headerBytes() + current.body().length, refusal));
            arrivals.ended();
            preamble = null;
            command = null;
            refusal = null;
            bodyRead = 0;
        }
    }

    private CommandCodec.Preamble begin(CommandCodec.Preamble lengths) {
        int bytes = lengths.headerBytes() + lengths.bodyBytes();
        if (bytes > maxFrameBytes) {
            refusal = new RefusedException(
                    ResponseCode.MESSAGE_ILLEGAL,
                    "the request has " + bytes + " bytes; the limit (net.max-frame) is " + maxFrameBytes);
        } else {
            refusal = admission.begin(bytes);
        }
        if (refusal == null && !arrivals.begins(bytes, 0, 0)) {
            refusal = Refusals.memoryFull();
        }
        if (refusal != null && lengths.headerBytes() > SMALL_HEADER) {
            throw new MalformedException(String.valueOf(refusal.getMessage()));
        }
        preamble = lengths;
        return lengths;
    }
}
