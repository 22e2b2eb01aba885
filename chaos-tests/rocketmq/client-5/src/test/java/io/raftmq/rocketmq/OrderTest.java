package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.collect;
import static io.raftmq.rocketmq.Clients.message;
import static io.raftmq.rocketmq.Clients.name;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.MessageQueueSelector;
import org.apache.rocketmq.client.producer.SendResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Selectors and orderly listeners. */
@Execution(ExecutionMode.CONCURRENT)
class OrderTest {
    private static final MessageQueueSelector BY_KEY = (queues, message, key) -> queues.get((int) key % queues.size());

    private final Clients clients = new Clients();

    @AfterEach
    void shutDown() {
        clients.close();
    }

    private DefaultMQPushConsumer orderly(String group, TestTopic topic, MessageListenerOrderly listener)
            throws Exception {
        DefaultMQPushConsumer consumer = clients.pushConsumer(group, topic.name(), "step");
        consumer.setSuspendCurrentQueueTimeMillis(20);
        consumer.registerMessageListener(listener);
        consumer.start();
        return consumer;
    }

    private static MessageListenerOrderly into(List<String> received) {
        return (messages, context) -> {
            received.addAll(bodies(messages));
            return ConsumeOrderlyStatus.SUCCESS;
        };
    }

    @Test
    void aKeyKeepsItsQueueAndOrderAcrossARouteRefresh() throws Exception {
        DefaultMQProducer producer = clients.producer();
        String topic = name("accounts");
        for (int step = 0; step < 4; step++) {
            for (int key = 0; key < 8; key++) {
                SendResult sent = producer.send(message(topic, "step", key + ":" + step), BY_KEY, key);
                assertThat(sent.getMessageQueue().getQueueId()).isEqualTo(key % 4);
            }
            producer.getDefaultMQProducerImpl().getmQClientFactory().updateTopicRouteInfoFromNameServer(topic);
        }
        List<String> received = new CopyOnWriteArrayList<>();
        orderly(name("ledger"), new TestTopic(producer, topic, List.of()), into(received));

        await("all steps", () -> received.size() >= 32);
        for (int key = 0; key < 8; key++) {
            String prefix = key + ":";
            assertThat(received)
                    .filteredOn(body -> body.startsWith(prefix))
                    .containsExactly(prefix + 0, prefix + 1, prefix + 2, prefix + 3);
        }
    }

    @Test
    void aSuspendedQueueRepeatsItsMessageBeforeTheNext() throws Exception {
        TestTopic topic = TestTopic.create(clients, 1);
        topic.send("step", "one", "two");
        List<String> received = new CopyOnWriteArrayList<>();
        orderly(name("suspending"), topic, (messages, context) -> {
            received.addAll(bodies(messages));
            return received.size() < 3
                    ? ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT
                    : ConsumeOrderlyStatus.SUCCESS;
        });

        await("the second message", () -> received.contains("two"));
        assertThat(received).containsExactly("one", "one", "one", "two");
    }

    @Test
    void locksPassBetweenMembersWithoutRepeats() throws Exception {
        TestTopic topic = TestTopic.create(clients, 2);
        String group = name("handover");
        List<String> received = new CopyOnWriteArrayList<>();
        DefaultMQPushConsumer first = orderly(group, topic, into(received));
        List<String> sent = new ArrayList<>(topic.sendToAll("step"));
        await("two messages", () -> received.size() >= 2);
        topic.awaitConsumed(first);

        DefaultMQPushConsumer second = orderly(group, topic, into(received));
        await(
                "one queue each",
                () -> topic.takenBy(first).size() == 1 && topic.takenBy(second).size() == 1);
        first.shutdown();
        await("both queues", () -> topic.takenBy(second).size() == 2);
        sent.addAll(topic.sendToAll("step"));
        await("four messages", () -> received.size() >= 4);
        topic.awaitConsumed(second);
        assertThat(received).containsExactlyInAnyOrderElementsOf(sent);
    }

    /** The lock of a client that never renews it, as after its death, lasts a minute. */
    @Test
    @SuppressWarnings("deprecation")
    void theLockOfADeadOwnerExpires() throws Exception {
        TestTopic topic = TestTopic.create(clients, 1);
        String group = name("orphaned");
        DefaultMQPushConsumer dead = clients.pushConsumer(group, topic.name(), "step");
        collect(dead);
        await("the queue", () -> topic.takenBy(dead).size() == 1);
        long lockedMs = System.currentTimeMillis();
        // A concurrent consumer does not unlock when it shuts down.
        assertThat(dead.getDefaultMQPushConsumerImpl().getRebalanceImpl().lock(topic.first()))
                .isTrue();
        dead.shutdown();

        topic.send("step", "one");
        List<String> received = new CopyOnWriteArrayList<>();
        orderly(group, topic, into(received));
        await("the message", () -> received.contains("one"));
        assertThat(System.currentTimeMillis() - lockedMs).isGreaterThan(59_000);
    }
}
