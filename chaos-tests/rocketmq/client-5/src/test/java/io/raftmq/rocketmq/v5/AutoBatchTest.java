package io.raftmq.rocketmq.v5;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.collect;
import static io.raftmq.rocketmq.Clients.message;
import static io.raftmq.rocketmq.Clients.name;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.rocketmq.Clients;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.Test;

/** A producer that gathers single sends into batches, and splits each response among them. */
class AutoBatchTest {
    @Test
    void eachSendGetsItsOwnIdAndOffset() throws Exception {
        String topic = name("batched");
        try (Clients clients = new Clients()) {
            DefaultMQProducer producer =
                    clients.add(new DefaultMQProducer(name("producers")), DefaultMQProducer::shutdown);
            producer.setAutoBatch(true);
            producer.batchMaxDelayMs(200);
            producer.start();
            Map<String, CompletableFuture<SendResult>> sends = new HashMap<>();
            for (int i = 0; i < 40; i++) {
                sends.put("body-" + i, send(producer, message(topic, "paid", "body-" + i)));
            }
            CompletableFuture.allOf(sends.values().toArray(CompletableFuture[]::new))
                    .get(60, TimeUnit.SECONDS);

            List<MessageExt> received = collect(clients.pushConsumer(name("readers"), topic, "paid"));
            await("all messages", () -> received.size() >= sends.size());

            assertThat(bodies(received)).containsExactlyInAnyOrderElementsOf(sends.keySet());
            assertThat(received.stream()
                            .map(MessageExt::getBornTimestamp)
                            .distinct()
                            .count())
                    .as("requests")
                    .isLessThan(40);
            for (MessageExt found : received) {
                SendResult sent = sends.get(new String(found.getBody(), UTF_8)).get();
                assertThat(found.getMsgId()).isEqualTo(sent.getMsgId());
                assertThat(found.getQueueId()).isEqualTo(sent.getMessageQueue().getQueueId());
                assertThat(found.getQueueOffset()).isEqualTo(sent.getQueueOffset());
            }
        }
    }

    private static CompletableFuture<SendResult> send(DefaultMQProducer producer, Message single) throws Exception {
        CompletableFuture<SendResult> sent = new CompletableFuture<>();
        producer.send(single, new SendCallback() {
            @Override
            public void onSuccess(SendResult result) {
                sent.complete(result);
            }

            @Override
            public void onException(Throwable failure) {
                sent.completeExceptionally(failure);
            }
        });
        return sent;
    }
}
