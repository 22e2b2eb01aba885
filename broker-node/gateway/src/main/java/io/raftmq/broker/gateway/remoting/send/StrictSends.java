package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.route.QueueCounts;
import io.raftmq.broker.gateway.remoting.route.Topics;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.meta.model.Topic;
import java.time.Duration;

/** The further checks of a RocketMQ broker, for {@code rocketmq.strict-validation}. It checks neither types nor characters. */
final class StrictSends {
    private static final Duration MAX_TIMER = Duration.ofDays(3);

    private StrictSends() {}

    static void check(SendHeader header, Topic topic, int sentBytes, MessageRecord first, long nowMs) {
        if (SystemTopic.groupOf(header.topic()) != null) {
            return;
        }
        if (header.queueId() >= QueueCounts.of(topic).inUse()) {
            throw refusal(
                    ResponseCode.INVALID_PARAMETER,
                    "queue " + header.queueId() + " of topic " + header.topic() + " is not in use");
        }
        if (sentBytes > Topics.maxBodyBytes(topic)) {
            throw refusal(ResponseCode.MESSAGE_ILLEGAL, "a batch has at most " + Topics.maxBodyBytes(topic) + " bytes");
        }
        if (first.delayLevel() == 0 && first.deliverAtMs() > nowMs + MAX_TIMER.toMillis()) {
            throw refusal(ResponseCode.MESSAGE_ILLEGAL, "a timer is at most " + MAX_TIMER.toDays() + " days ahead");
        }
    }

    private static RefusedException refusal(int code, String why) {
        return new RefusedException(code, why + " (rocketmq.strict-validation)");
    }
}
