package io.raftmq.rocketmq.v5;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.message;
import static io.raftmq.rocketmq.Clients.name;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.Clients;
import java.util.List;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Recall of timed messages. A real RocketMQ needs recallMessageEnable=true. */
class RecallTest {
    private final Clients clients = new Clients();

    @AfterEach
    void shutDown() {
        clients.close();
    }

    @Test
    void aMessageCanBeRecalledUntilItIsDelivered() throws Exception {
        String topic = name("reminders");
        DefaultMQProducer producer = clients.producer();
        SendResult plain = producer.send(message(topic, "t", "plain"));
        assertThat(plain.getRecallHandle()).isNull();

        Message far = message(topic, "t", "far");
        far.setDelayTimeSec(3_600);
        SendResult recalled = producer.send(far);
        assertThat(producer.recallMessage(topic, recalled.getRecallHandle())).isEqualTo(recalled.getMsgId());
        assertThat(producer.recallMessage(topic, recalled.getRecallHandle())).isEqualTo(recalled.getMsgId());
        if (Broker.isRaftMq()) {
            assertThat(Broker.shared().raftmq("timer", "list", topic)).doesNotContainPattern("-h\\d");
        }

        Message soon = message(topic, "t", "soon");
        soon.setDelayTimeMs(1_500);
        SendResult delivered = producer.send(soon);
        List<MessageExt> received = Clients.collect(clients.pushConsumer(name("mailer"), topic, "*"));
        await("the timed message", () -> bodies(received).contains("soon"));
        assertThatThrownBy(() -> producer.recallMessage(topic, delivered.getRecallHandle()))
                .isInstanceOfSatisfying(
                        MQBrokerException.class,
                        refused -> assertThat(refused.getResponseCode()).isEqualTo(604));
    }
}
