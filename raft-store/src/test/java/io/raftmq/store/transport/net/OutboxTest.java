package io.raftmq.store.transport.net;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftmq.store.transport.frame.FrameAssembler;
import io.raftmq.store.transport.frame.FrameCodec;
import io.raftmq.store.transport.frame.FrameKind;
import io.raftmq.store.transport.frame.MessageType.Urgency;
import io.raftmq.store.transport.frame.OutgoingFrame;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutboxTest {
    private static final int MAX_BYTES = 1 << 20;

    @Test
    void smallFramesShareABufferAndKeepTheirOrderAroundALargeOne() {
        EmbeddedChannel channel = new EmbeddedChannel();
        Outbox outbox = new Outbox(MAX_BYTES, channel.eventLoop());
        for (int bytes : List.of(0, 1_000, 3_000, Outbox.MAX_SMALL_FRAME, 20, 10)) {
            outbox.offer(frame(bytes), null, Urgency.BULK);
        }
        outbox.offer(frame(5), null, Urgency.URGENT);
        outbox.attach(channel);

        assertThat(channel.outboundMessages()).hasSize(3);
        List<Integer> received = new ArrayList<>();
        try (FrameAssembler assembler = new FrameAssembler(Sockets.ALLOCATOR, MAX_BYTES, frame -> {
            int bytes = (int) frame.header().correlation();
            assertThat(FrameCodec.decode(frame)).isEqualTo(message(bytes));
            received.add(bytes);
            frame.release();
        })) {
            channel.outboundMessages().forEach(buffer -> assembler.accept((ByteBuf) buffer));
        }
        channel.finishAndReleaseAll();
        assertThat(received).containsExactly(5, 0, 1_000, 3_000, Outbox.MAX_SMALL_FRAME, 20, 10);
    }

    private static OutgoingFrame frame(int bytes) {
        return new OutgoingFrame(FrameKind.RESPONSE, bytes, message(bytes), MAX_BYTES);
    }

    private static Message message(int bytes) {
        return GetFileResponse.newBuilder()
                .setEof(true)
                .setData(ByteString.copyFromUtf8("x".repeat(bytes)))
                .build();
    }
}
