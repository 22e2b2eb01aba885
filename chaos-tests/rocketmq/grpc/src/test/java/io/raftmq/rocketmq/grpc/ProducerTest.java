package io.raftmq.rocketmq.grpc;

import static io.raftmq.rocketmq.grpc.Fixture.LONG;
import static io.raftmq.rocketmq.grpc.Fixture.admin;
import static io.raftmq.rocketmq.grpc.Fixture.await;
import static io.raftmq.rocketmq.grpc.Fixture.bodies;
import static io.raftmq.rocketmq.grpc.Fixture.body;
import static io.raftmq.rocketmq.grpc.Fixture.receive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.SendReceipt;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.apache.rocketmq.client.java.impl.producer.SendReceiptImpl;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Every kind of message that the Java client can send. */
class ProducerTest {
    @AutoClose
    private final Fixture fixture = new Fixture();

    @Test
    void aMessageKeepsItsFieldsOverTls() throws Exception {
        SimpleConsumer consumer = fixture.partitions(2).withTls().simple();
        String text = "größer als ein Fenster ".repeat(100_000);

        SendReceipt receipt = fixture.producer()
                .send(fixture.message(text)
                        .setTag("paid")
                        .setKeys("order-1", "customer-7")
                        .addProperty("región", "eu")
                        .build());

        MessageView received = receive(consumer, 1, LONG).get(0);
        assertThat(body(received).equals(text)).as("the body is the same").isTrue();
        assertThat(received.getMessageId()).isEqualTo(receipt.getMessageId());
        assertThat(received.getTopic()).isEqualTo(fixture.topic);
        assertThat(received.getTag()).contains("paid");
        assertThat(received.getKeys()).containsExactly("order-1", "customer-7");
        assertThat(received.getProperties()).isEqualTo(Map.of("región", "eu"));
        assertThat(received.getDeliveryAttempt()).isOne();
        consumer.ack(received);
        fixture.awaitAcked();
    }

    @Test
    void theFirstSendCreatesATopicThatAConsumerWaitsFor() throws Exception {
        SimpleConsumer consumer = fixture.simple();
        assertThat(consumer.receive(1, LONG)).isEmpty();
        assertThat(admin().describeTopic(fixture.topic)).isEmpty();

        fixture.producer().send(fixture.message("first").build());

        assertThat(bodies(receive(consumer, 1, LONG))).containsExactly("first");
    }

    @Test
    void aTimedMessageArrivesAtItsTimeUnlessItIsRecalled() throws Exception {
        SimpleConsumer consumer = fixture.partitions(1).simple();
        Producer producer = fixture.producer();
        long now = System.currentTimeMillis();
        SendReceipt recalled = producer.send(fixture.message("recalled")
                .setDeliveryTimestamp(now + LONG.toMillis())
                .build());
        long due = System.currentTimeMillis() + 2_000;
        producer.send(fixture.message("timed").setDeliveryTimestamp(due).build());

        assertThat(producer.recallMessage(fixture.topic, recalled.getRecallHandle())
                        .getMessageId())
                .isEqualTo(recalled.getMessageId());

        assertThat(bodies(receive(consumer, 1, LONG))).containsExactly("timed");
        assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(due);
        assertThat(admin().timers(
                                admin().groupProgress(fixture.group, fixture.topic)
                                        .get(0)
                                        .partition(),
                                null,
                                10))
                .isEmpty();
        assertThatThrownBy(() -> producer.recallMessage(fixture.topic, "forged"))
                .hasMessageContaining("recall handle");
    }

    @Test
    void timersAreReplacedAndCancelledByKey() throws Exception {
        SimpleConsumer consumer = fixture.partitions(3).simple();
        Producer producer = fixture.producer();
        long now = System.currentTimeMillis();
        for (int i = 0; i < 40; i++) {
            producer.send(fixture.message("replaced")
                    .addProperty("raftmq.timer-key", "order-" + i % 2)
                    .setDeliveryTimestamp(now + LONG.toMillis())
                    .build());
        }
        producer.send(fixture.message("due")
                .addProperty("raftmq.timer-key", "order-0")
                .setDeliveryTimestamp(now - 1)
                .build());
        assertThat(bodies(receive(consumer, 1, LONG))).containsExactly("due");
        for (int pending = 0; pending < 2; pending++) {
            SendReceipt receipt = producer.send(fixture.message("paid")
                    .addProperty("raftmq.cancel-timer", "order-" + pending)
                    .build());
            assertThat(((SendReceiptImpl) receipt).getOffset()).isEqualTo(pending);
        }
        assertThatThrownBy(() -> producer.send(fixture.message("fifo")
                        .addProperty("raftmq.timer-key", "order-0")
                        .setMessageGroup("customer")
                        .build()))
                .hasMessageContaining("cannot have a message group");
        assertThat(consumer.receive(1, LONG)).isEmpty();
    }

    @Test
    void higherPrioritiesArriveFirst() throws Exception {
        SimpleConsumer consumer = fixture.partitions(1).simple();
        Producer producer = fixture.producer();
        for (int priority : new int[] {0, 3, 50, 5}) {
            producer.send(fixture.message("p" + priority).setPriority(priority).build());
        }

        MessageView first = receive(consumer, 1, LONG).get(0);

        assertThat(first.getPriority()).contains(9);
        assertThat(bodies(receive(consumer, 3, LONG))).containsExactly("p5", "p3", "p0");
    }

    @Test
    void aTransactionEndsByCommitRollbackOrCheck() throws Exception {
        SimpleConsumer consumer = fixture.partitions(2).simple();
        AtomicInteger checks = new AtomicInteger();
        Producer producer = fixture.producer(half -> switch (body(half)) {
            case "checked" ->
                checks.incrementAndGet() < 2 ? TransactionResolution.UNKNOWN : TransactionResolution.COMMIT;
            case "abandoned" -> TransactionResolution.ROLLBACK;
            default -> TransactionResolution.UNKNOWN;
        });
        Transaction committed = half(producer, "committed");
        committed.commit();
        half(producer, "rolled back").rollback();
        half(producer, "checked");
        half(producer, "abandoned");

        assertThat(bodies(receive(consumer, 2, LONG))).containsExactlyInAnyOrder("committed", "checked");
        await(
                "no open transaction",
                () -> admin().openTransactions(fixture.topic, fixture.topic, 10).isEmpty());
        assertThat(consumer.receive(1, LONG)).isEmpty();
        assertThatThrownBy(committed::rollback).hasMessageContaining("the opposite decision is final");
    }

    private Transaction half(Producer producer, String body) throws ClientException {
        Transaction transaction = producer.beginTransaction();
        producer.send(fixture.message(body).build(), transaction);
        return transaction;
    }
}
