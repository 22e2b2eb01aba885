package io.raftmq.store.transport.frame;

import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Messages to frames and back. Entry data passes beside Protobuf: on its way out it is copied once, from the log's entries
 * into the frame; on its way in it is a view of the frame.
 */
public final class FrameCodec {
    private FrameCodec() {}

    /**
     * Encodes a message as a request or response, ready to be written.
     *
     * @throws FrameException if its body is longer than {@code maxBody}
     */
    public static ByteBuf encode(
            ByteBufAllocator allocator, FrameKind kind, long correlation, Message message, int maxBody) {
        return OutgoingFrame.encode(allocator, List.of(new OutgoingFrame(kind, correlation, message, maxBody)));
    }

    /** Encodes a frame that carries no message; {@code body} is copied. */
    public static ByteBuf encode(ByteBufAllocator allocator, FrameKind kind, long correlation, ByteBuf body) {
        FrameHeader header =
                new FrameHeader(kind, body.readableBytes(), 0, correlation, (byte) 0, false, body.readableBytes());
        ByteBuf frame = allocator.directBuffer(FrameHeader.LENGTH + header.bodyLength());
        header.write(frame);
        frame.writeBytes(body, body.readerIndex(), body.readableBytes());
        FrameChecksum.seal(frame, 0);
        return frame;
    }

    /**
     * Decodes the message a request or response carries. Its payload may be a <b>view</b> of the frame: the message must not
     * be used once the frame is released.
     *
     * @throws FrameException if it is not what its type says
     */
    public static Message decode(Frame frame) {
        MessageType type = MessageType.of(frame.header().messageType());
        Message.Builder builder = type.prototype().newBuilderForType();
        try {
            ByteBuf body = frame.body();
            int headLength = frame.header().headLength();
            builder.mergeFrom(CodedInputStream.newInstance(body.nioBuffer(body.readerIndex(), headLength)));
            if (frame.header().hasPayload()) {
                ByteBuffer payload = body.nioBuffer(body.readerIndex() + headLength, body.readableBytes() - headLength);
                MessageType.setPayload(builder, UnsafeByteOperations.unsafeWrap(payload));
            }
            Message message = builder.build();
            if (message instanceof AppendEntriesRequest append) {
                checkEntryLengths(append);
            }
            return message;
        } catch (InvalidProtocolBufferException | com.google.protobuf.UninitializedMessageException e) {
            throw new FrameException("not a valid " + type, e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** JRaft allocates by the lengths that the entries' heads claim, so these are checked against what came. */
    private static void checkEntryLengths(AppendEntriesRequest append) {
        long claimed = 0;
        for (EntryMeta entry : append.getEntriesList()) {
            if (entry.getDataLen() < 0) {
                throw new FrameException("an entry of negative length");
            }
            claimed += entry.getDataLen();
            if (claimed > append.getData().size()) {
                break;
            }
        }
        if (claimed != append.getData().size()) {
            throw new FrameException("the entries' lengths do not add up to the payload's "
                    + append.getData().size());
        }
    }
}
