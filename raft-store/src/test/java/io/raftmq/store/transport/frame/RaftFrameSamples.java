package io.raftmq.store.transport.frame;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Samples for the release fixtures: a frame of each kind, and one for each Raft message with all its fields set. */
public final class RaftFrameSamples {
    private static final int MAX_BODY = 1 << 20;
    private static final long CORRELATION = 0x0102030405060708L;
    private static final long CLOCK = 1_700_000_000_000L;
    private static final Hello HELLO = new Hello("cluster-1", "10.0.0.1:9712", "10.0.0.2:9712");
    private static final String REFUSAL = "this node belongs to another cluster";
    private static final UnpooledByteBufAllocator ALLOCATOR = new UnpooledByteBufAllocator(false);

    private RaftFrameSamples() {}

    public static Map<String, byte[]> write() {
        Map<String, byte[]> samples = new TreeMap<>();
        for (FrameKind kind : FrameKind.values()) {
            if (kind != FrameKind.REQUEST && kind != FrameKind.RESPONSE) {
                samples.put("kind." + kind, bytes(FrameCodec.encode(ALLOCATOR, kind, CORRELATION, body(kind))));
            }
        }
        for (MessageType type : MessageType.values()) {
            ByteBuf frame = FrameCodec.encode(ALLOCATOR, kind(type), CORRELATION, filled(type.prototype()), MAX_BODY);
            samples.put("message." + type, bytes(frame));
        }
        return samples;
    }

    public static void verify(Map<String, byte[]> stored) {
        stored.forEach((name, bytes) -> {
            List<Frame> frames = new ArrayList<>();
            try (FrameAssembler assembler = new FrameAssembler(ALLOCATOR, MAX_BODY, frames::add)) {
                assembler.accept(Unpooled.wrappedBuffer(bytes));
                assertThat(frames).as(name).hasSize(1);
                verify(name, frames.get(0));
            } finally {
                frames.forEach(Frame::release);
            }
        });
    }

    private static void verify(String name, Frame frame) {
        String constant = name.substring(name.indexOf('.') + 1);
        assertThat(frame.header().correlation()).as(name).isEqualTo(CORRELATION);
        if (name.startsWith("message.")) {
            MessageType type = MessageType.valueOf(constant);
            assertThat(frame.header().kind()).as(name).isEqualTo(kind(type));
            assertThat(FrameCodec.decode(frame)).as(name).isEqualTo(filled(type.prototype()));
            return;
        }
        FrameKind kind = FrameKind.valueOf(constant);
        assertThat(frame.header().kind()).as(name).isEqualTo(kind);
        switch (kind) {
            case HELLO -> assertThat(Hello.decode(frame.body())).isEqualTo(HELLO);
            case REFUSED -> assertThat(Hello.decodeText(frame.body())).isEqualTo(REFUSAL);
            default -> assertThat(ByteBufUtil.getBytes(frame.body())).as(name).isEqualTo(bytes(body(kind)));
        }
    }

    private static ByteBuf body(FrameKind kind) {
        return switch (kind) {
            case HELLO -> HELLO.encode();
            case REFUSED -> Hello.encodeText(REFUSAL);
            case PONG -> Unpooled.copyLong(CLOCK);
            default -> Unpooled.EMPTY_BUFFER;
        };
    }

    private static FrameKind kind(MessageType type) {
        return type == MessageType.ERROR || type.name().endsWith("_REPLY") ? FrameKind.RESPONSE : FrameKind.REQUEST;
    }

    /** Each field gets a value that follows from its name, so a field that changes its number changes the bytes. */
    private static Message filled(Message prototype) {
        Message.Builder builder = prototype.newBuilderForType();
        for (FieldDescriptor field : prototype.getDescriptorForType().getFields()) {
            // An entry's length must match the request's payload, which is the name of the field "data".
            int number = field.getName().equals("data_len")
                    ? "data".length()
                    : field.getName().hashCode() & 0xFFFF;
            Object value = switch (field.getJavaType()) {
                case INT -> Integer.valueOf(number);
                case LONG -> Long.valueOf(number);
                case FLOAT -> Float.valueOf((float) number);
                case DOUBLE -> Double.valueOf(number);
                case BOOLEAN -> true;
                case STRING -> field.getName();
                case BYTE_STRING -> ByteString.copyFromUtf8(field.getName());
                case ENUM -> field.getEnumType().getValues().get(1);
                case MESSAGE -> filled(builder.newBuilderForField(field).getDefaultInstanceForType());
            };
            builder.setField(field, field.isRepeated() ? List.of(value) : value);
        }
        return builder.build();
    }

    private static byte[] bytes(ByteBuf buffer) {
        byte[] bytes = ByteBufUtil.getBytes(buffer);
        buffer.release();
        return bytes;
    }
}
