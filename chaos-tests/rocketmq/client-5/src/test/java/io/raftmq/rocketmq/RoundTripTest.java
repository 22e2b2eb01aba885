package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.message;
import static io.raftmq.rocketmq.Clients.name;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Route, send and pull: the path that every application takes. */
class RoundTripTest {
    private final Clients clients = new Clients();

    @AfterEach
    void shutDown() {
        clients.close();
    }

    @Test
    void aPushConsumerReceivesWhatWasSentToANewTopic() throws Exception {
        String topic = name("orders");
        DefaultMQProducer producer = clients.producer();
        Message first = message(topic, "paid", "large ".repeat(2_000));
        first.setKeys("order-1 customer-7");
        first.putUserProperty("region", "eu");
        SendResult sent = producer.send(first);
        assertThat(sent.getSendStatus()).isEqualTo(SendStatus.SEND_OK);
        List<String> expected = new ArrayList<>(List.of("large ".repeat(2_000), "delayed"));
        for (int i = 0; i < 16; i++) {
            producer.send(message(topic, i % 2 == 0 ? "paid" : "open", "single-" + i));
            if (i % 2 == 0) {
                expected.add("single-" + i);
            }
        }
        List<Message> batch = IntStream.range(0, 100)
                .mapToObj(i -> message(topic, "paid", "batch-" + i))
                .toList();
        producer.send(batch);
        expected.addAll(Clients.bodies(batch));
        Message delayed = message(topic, "paid", "delayed");
        delayed.setDelayTimeLevel(1);
        producer.send(delayed);

        List<MessageExt> received = Clients.collect(clients.pushConsumer(name("billing"), topic, "paid"));
        await("all paid orders", () -> received.size() >= expected.size());

        assertThat(Clients.bodies(received)).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(received)
                .filteredOn(message -> message.getMsgId().equals(sent.getMsgId()))
                .singleElement()
                .satisfies(message -> {
                    assertThat(message.getKeys()).isEqualTo("order-1 customer-7");
                    assertThat(message.getUserProperty("region")).isEqualTo("eu");
                    assertThat(message.getQueueId())
                            .isEqualTo(sent.getMessageQueue().getQueueId());
                    assertThat(message.getQueueOffset()).isEqualTo(sent.getQueueOffset());
                });
    }
}
