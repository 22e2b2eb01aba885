package io.raftmq.client.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.client.wire.proto.ProduceRequest;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Samples for the release fixtures: a request to each API, a failure with each error code, a response and a one-way request. */
public final class ClientFrameSamples {
    private static final int CORRELATION = 0x01020304;
    private static final byte[] PAYLOAD = {1, 2, 3};

    /** A frame does not depend on the type of its header, so all requests share one. */
    private static final ProduceRequest HEADER =
            ProduceRequest.newBuilder().setTopicUid(7).setPartition(3).build();

    private ClientFrameSamples() {}

    private static Map<String, OutboundFrame> frames() {
        Map<String, OutboundFrame> frames = new TreeMap<>();
        int produce = ApiKey.PRODUCE.id();
        for (ApiKey<?, ?> api : ApiKey.values()) {
            frames.put("request." + api, OutboundFrame.request(api, CORRELATION, HEADER, null));
        }
        for (ErrorCode code : ErrorCode.values()) {
            Failure failure =
                    Failure.newBuilder().setCode(code.id()).setMessage("why").build();
            frames.put("failure." + code, OutboundFrame.failure(produce, CORRELATION, failure));
        }
        frames.put("response", OutboundFrame.response(produce, CORRELATION, HEADER, Unpooled.wrappedBuffer(PAYLOAD)));
        frames.put("one-way", OutboundFrame.oneWay(ApiKey.PRODUCE, HEADER, Unpooled.wrappedBuffer(PAYLOAD)));
        return frames;
    }

    public static Map<String, byte[]> write() {
        Map<String, byte[]> samples = new TreeMap<>();
        EmbeddedChannel channel = new EmbeddedChannel(new FrameEncoder());
        frames().forEach((name, frame) -> {
            channel.writeOutbound(frame);
            ByteBuf bytes = channel.readOutbound();
            samples.put(name, ByteBufUtil.getBytes(bytes));
            bytes.release();
        });
        assertThat(channel.finishAndReleaseAll()).isFalse();
        return samples;
    }

    public static void verify(Map<String, byte[]> stored) {
        Map<String, OutboundFrame> frames = frames();
        EmbeddedChannel channel = new EmbeddedChannel(new FrameDecoder(Frame.DEFAULT_MAX_LENGTH));
        stored.forEach((name, bytes) -> {
            OutboundFrame sent = Objects.requireNonNull(frames.get(name), name);
            channel.writeInbound(Unpooled.wrappedBuffer(bytes));
            InboundFrame frame = channel.readInbound();
            assertThat(frame.apiId()).as(name).isEqualTo(sent.apiId());
            assertThat(frame.correlationId()).as(name).isEqualTo(sent.correlationId());
            assertThat(frame.isError()).as(name).isEqualTo(name.startsWith("failure."));
            assertThat(frame.isResponse()).as(name).isEqualTo(frame.isError() || name.equals("response"));
            assertThat(frame.isOneWay()).as(name).isEqualTo(name.equals("one-way"));
            Object header = frame.header(sent.header().getParserForType());
            assertThat(header).as(name).isEqualTo(sent.header());
            assertThat(ByteBufUtil.getBytes(frame.payload()))
                    .as(name)
                    .isEqualTo(sent.payload() == null ? new byte[0] : PAYLOAD);
            frame.release();
        });
        assertThat(channel.finishAndReleaseAll()).isFalse();
    }
}
