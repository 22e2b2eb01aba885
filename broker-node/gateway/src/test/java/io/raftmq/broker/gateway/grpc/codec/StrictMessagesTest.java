package io.raftmq.broker.gateway.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.Message;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StrictMessagesTest {
    private static Code check(String topicType, Consumer<Message.Builder> change) {
        Message.Builder message = Message.newBuilder().setBody(ByteString.copyFromUtf8("x"));
        message.getSystemPropertiesBuilder().setMessageId("id");
        change.accept(message);
        try {
            StrictMessages.check(message.build(), topicType, 0);
            return Code.OK;
        } catch (StatusException e) {
            return e.code();
        }
    }

    @Test
    void refusesWithRocketMqsCodes() {
        assertThat(check("", m -> m.clearBody())).isEqualTo(Code.MESSAGE_BODY_EMPTY);
        assertThat(check("", m -> m.setBody(ByteString.copyFrom(new byte[(4 << 20) + 1]))))
                .isEqualTo(Code.MESSAGE_BODY_TOO_LARGE);
        assertThat(check("", m -> m.putUserProperties("UNIQ_KEY", "v"))).isEqualTo(Code.ILLEGAL_MESSAGE_PROPERTY_KEY);
        assertThat(check("", m -> m.putUserProperties("k", "a\n"))).isEqualTo(Code.ILLEGAL_MESSAGE_PROPERTY_KEY);
        assertThat(check("", m -> m.putUserProperties("k", "v".repeat(16_383)))).isEqualTo(Code.OK);
        assertThat(check("", m -> m.putUserProperties("k", "v".repeat(16_384))))
                .isEqualTo(Code.MESSAGE_PROPERTIES_TOO_LARGE);
        assertThat(check("", m -> IntStream.range(0, 129).forEach(i -> m.putUserProperties("k" + i, "v"))))
                .isEqualTo(Code.MESSAGE_PROPERTIES_TOO_LARGE);
        assertThat(check("", m -> m.getSystemPropertiesBuilder().setTag("a\t"))).isEqualTo(Code.ILLEGAL_MESSAGE_TAG);
        assertThat(check("", m -> m.getSystemPropertiesBuilder().addKeys(" "))).isEqualTo(Code.ILLEGAL_MESSAGE_KEY);
        assertThat(check("FIFO", m -> m.getSystemPropertiesBuilder().setMessageGroup("g".repeat(63))))
                .isEqualTo(Code.OK);
        assertThat(check("FIFO", m -> m.getSystemPropertiesBuilder().setMessageGroup("g".repeat(64))))
                .isEqualTo(Code.ILLEGAL_MESSAGE_GROUP);
        assertThat(check("NORMAL", m -> m.getSystemPropertiesBuilder().setMessageGroup("g")))
                .isEqualTo(Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE);
        assertThat(check(
                        "DELAY",
                        m -> m.getSystemPropertiesBuilder().setDeliveryTimestamp(ProtoTimes.timestamp(86_400_001))))
                .isEqualTo(Code.ILLEGAL_DELIVERY_TIME);
    }
}
