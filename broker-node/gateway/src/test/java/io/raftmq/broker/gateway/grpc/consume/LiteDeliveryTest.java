package io.raftmq.broker.gateway.grpc.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.raftmq.broker.gateway.common.lease.LeaseCalls;
import io.raftmq.broker.gateway.common.lease.Leased;
import io.raftmq.broker.gateway.common.lease.Source;
import io.raftmq.broker.gateway.grpc.codec.SentMessages;
import io.raftmq.broker.gateway.grpc.proto.Message;
import io.raftmq.broker.gateway.grpc.proto.ReceiveMessageResponse;
import io.raftmq.broker.gateway.grpc.proto.Resource;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.client.wire.proto.ReceiveResponse;
import io.raftmq.meta.model.LiteBinding;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class LiteDeliveryTest {
    /** A partition leases such a message if two names have the same hash. */
    @Test
    void aMessageOfAnotherLiteTopicIsWithheld() throws Exception {
        RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT, 256);
        for (String name : List.of("theirs", "mine")) {
            Message.Builder message = Message.newBuilder();
            message.getSystemPropertiesBuilder().setMessageId(name).setLiteTopic(name);
            builder.append(SentMessages.toRecord(message.build(), 1, 1));
        }
        ByteBuf batch = builder.build(BatchHeader.CODEC_NONE);
        byte[] bytes = ByteBufUtil.getBytes(batch);
        batch.release();
        ReceiveResponse.Builder header = ReceiveResponse.newBuilder().addLiteTopics("mine");
        header.addBatchesBuilder().setCount(2).setLength(bytes.length);
        header.addLeasesBuilder().setCount(2).setLeaseId(7);

        Delivery delivery = Delivery.of(
                new ReceiveTerms(Resource.getDefaultInstance(), "t", "g", "*", true, 0, 32, 0, 0, ""),
                "",
                new Leased(new Source(1, 0, ""), "t", header.build(), ByteBuffer.wrap(bytes), bytes.length),
                new LiteBinding("t", false, false, false, false, 1),
                false);

        assertThat(delivery.unsubscribed()).containsExactly(LeaseCalls.runOf(0, 7));
        assertThat(delivery.frames()).as("the status, a message and the time").hasSize(3);
        assertThat(ReceiveMessageResponse.parseFrom(delivery.frames().get(1))
                        .getMessage()
                        .getSystemProperties()
                        .getLiteTopic())
                .isEqualTo("mine");
    }
}
