package io.raftmq.store.transport.frame;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request or response that is measured but not yet encoded, so that several can share a buffer. Its payload must not change. */
public final class OutgoingFrame {
    private final FrameHeader header;
    private final Message head;
    private final @Nullable ByteString payload;

    /** @throws FrameException if its body is longer than {@code maxBody} */
    public OutgoingFrame(FrameKind kind, long correlation, Message message, int maxBody) {
        MessageType type = MessageType.of(message);
        payload = MessageType.payloadOf(message);
        head = payload == null ? message : MessageType.withoutPayload(message);
        int headLength = head.getSerializedSize();
        long bodyLength = (long) headLength + (payload == null ? 0 : payload.size());
        if (bodyLength > maxBody) {
            throw new FrameException(type + " of " + bodyLength + " bytes; at most " + maxBody);
        }
        header = new FrameHeader(kind, (int) bodyLength, 0, correlation, type.code(), payload != null, headLength);
    }

    public int length() {
        return FrameHeader.LENGTH + header.bodyLength();
    }

    /** Encodes the frames, in order, into one direct buffer. */
    public static ByteBuf encode(ByteBufAllocator allocator, List<OutgoingFrame> frames) {
        int length = 0;
        for (OutgoingFrame frame : frames) {
            length += frame.length();
        }
        ByteBuf out = allocator.directBuffer(length, length);
        try {
            ByteBuffer view = out.nioBuffer(0, length);
            for (OutgoingFrame frame : frames) {
                frame.write(out, view);
            }
            return out;
        } catch (RuntimeException e) {
            out.release();
            throw e;
        }
    }

    private void write(ByteBuf out, ByteBuffer view) {
        int start = out.writerIndex();
        header.write(out);
        // Protobuf would write to direct memory byte by byte.
        out.writeBytes(head.toByteArray());
        if (payload != null) {
            payload.copyTo(view.position(out.writerIndex()));
        }
        out.writerIndex(start + length());
        FrameChecksum.seal(out, start);
    }
}
