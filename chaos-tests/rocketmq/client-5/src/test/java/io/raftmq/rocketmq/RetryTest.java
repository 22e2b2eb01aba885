package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.message;
import static io.raftmq.rocketmq.Clients.name;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Messages that a listener fails: retries and dead letters. */
@Execution(ExecutionMode.CONCURRENT)
class RetryTest {
    private final String topic = name("orders");
    private final String group = name("billing");
    private final Clients clients = new Clients();

    @AfterEach
    void shutDown() {
        clients.close();
    }

    @Test
    void aMessageIsRetriedUpToItsLimitAndThenBecomesADeadLetter() throws Exception {
        Message order = message(topic, "paid", "large ".repeat(2_000));
        order.setKeys("order-1");
        order.putUserProperty("region", "eu");
        order.putUserProperty("raftmq.dedupe-key", "order-1");
        SendResult sent = clients.producer().send(order);
        List<MessageExt> attempts = failAlways(2, 1);

        MessageExt dead = deadLetter();
        assertThat(attempts).extracting(MessageExt::getReconsumeTimes).containsExactly(0, 1, 2);
        assertThat(attempts).extracting(MessageExt::getTopic).containsOnly(topic);
        assertThat(attempts.get(1).getDelayTimeLevel()).isEqualTo(1);
        assertThat(dead.getTopic()).isEqualTo("%DLQ%" + group);
        assertThat(dead.getReconsumeTimes()).isEqualTo(3);
        assertThat(List.of(attempts.get(1), attempts.get(2), dead)).allSatisfy(copy -> {
            assertThat(copy.getMsgId()).isEqualTo(sent.getMsgId());
            assertThat(copy.getProperty("RETRY_TOPIC")).isEqualTo(topic);
            assertThat(MessageDecoder.decodeMessageId(copy.getProperty("ORIGIN_MESSAGE_ID"))
                            .getOffset())
                    .isEqualTo(attempts.get(0).getCommitLogOffset());
            assertThat(copy.getBornTimestamp()).isEqualTo(attempts.get(0).getBornTimestamp());
            assertThat(copy.getBody()).isEqualTo(order.getBody());
            assertThat(copy.getTags()).isEqualTo("paid");
            assertThat(copy.getKeys()).isEqualTo("order-1");
            assertThat(copy.getUserProperty("region")).isEqualTo("eu");
            assertThat(copy.getUserProperty("raftmq.dedupe-key")).isEqualTo("order-1");
            assertThat(copy.getProperty("RECONSUME_TIME"))
                    .as("set only by the client's fallback")
                    .isNull();
        });
    }

    @Test
    void aNegativeLevelSkipsTheRetries() throws Exception {
        clients.producer().send(message(topic, "paid", "poison"));
        List<MessageExt> attempts = failAlways(16, -1);

        assertThat(deadLetter().getReconsumeTimes()).isEqualTo(1);
        assertThat(attempts).hasSize(1);

        if (Broker.isRaftMq()) {
            Broker.shared().raftmq("dlq", "resend", group, "--topic", topic);
            await("the resent message", () -> attempts.size() > 1);
            assertThat(attempts).extracting(MessageExt::getReconsumeTimes).containsOnly(0);
            assertThat(attempts).extracting(MessageExt::getTopic).containsOnly(topic);
            assertThat(attempts.get(1).getMsgId()).isEqualTo(attempts.get(0).getMsgId());
        }
    }

    @Test
    void anOrderlyConsumerMovesOnOnceItsRetriesAreUsedUp() throws Exception {
        DefaultMQProducer producer = clients.producer();
        SendResult poison = producer.send(message(topic, "paid", "poison"));
        producer.send(message(topic, "paid", "next"), poison.getMessageQueue());
        DefaultMQPushConsumer consumer = consumer(1);
        consumer.setSuspendCurrentQueueTimeMillis(10);
        List<String> attempts = new CopyOnWriteArrayList<>();
        consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            attempts.addAll(bodies(messages));
            return bodies(messages).contains("poison")
                    ? ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT
                    : ConsumeOrderlyStatus.SUCCESS;
        });
        consumer.start();

        MessageExt dead = deadLetter();
        await("the next message", () -> attempts.contains("next"));
        assertThat(attempts).containsExactly("poison", "poison", "next");
        assertThat(dead.getMsgId()).isEqualTo(poison.getMsgId());
        assertThat(dead.getProperty("RETRY_TOPIC")).isEqualTo(topic);

        if (Broker.isRaftMq()) {
            Broker.shared().raftmq("dlq", "resend", group, "--topic", topic);
            await(
                    "the second dead letter",
                    () -> producer.maxOffset(new MessageQueue(dead.getTopic(), dead.getBrokerName(), dead.getQueueId()))
                            == 2);
            assertThat(attempts).containsExactly("poison", "poison", "next", "poison", "poison");
        }
    }

    @Test
    void aClientThatCannotSendAMessageBackSendsItsOwnCopy() throws Exception {
        clients.producer().send(message(topic, "paid", "poison"));
        DefaultMQPushConsumer consumer = consumer(0);
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            // As if retention had removed the message.
            messages.get(0).setCommitLogOffset(messages.get(0).getCommitLogOffset() + (1L << 33));
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        consumer.start();

        MessageExt dead = deadLetter();
        assertThat(bodies(List.of(dead))).containsExactly("poison");
        assertThat(dead.getProperty("RECONSUME_TIME")).isEqualTo("1");
    }

    @Test
    void aNativeMessageIsRetriedAndNativeClientsReadTheDeadLetter(@TempDir Path dir) throws Exception {
        assumeTrue(Broker.isRaftMq(), "needs a native client");
        Path line = Files.writeString(dir.resolve("line"), "from-native\n");
        Broker.shared().raftmq("topic", "create", topic, "--partitions", "1");
        Broker.shared()
                .raftmq("produce", "--topic", topic, "--file", line.toString(), "--ttl", "1h", "--priority", "3");
        List<MessageExt> attempts = failAlways(2, 1);

        MessageExt dead = deadLetter();
        assertThat(attempts).extracting(MessageExt::getMsgId).hasSize(3).containsOnly(dead.getMsgId());
        assertThat(attempts).allMatch(each -> "3".equals(each.getProperty("_SYS_MSG_PRIORITY_")));
        assertThat(Broker.shared().raftmq("consume", "--topic", "%DEAD%" + group, "--count", "1"))
                .contains("from-native");
    }

    private DefaultMQPushConsumer consumer(int maxReconsumeTimes) throws Exception {
        DefaultMQPushConsumer consumer = clients.pushConsumer(group, topic, "*");
        consumer.setMaxReconsumeTimes(maxReconsumeTimes);
        return consumer;
    }

    private List<MessageExt> failAlways(int maxReconsumeTimes, int level) throws Exception {
        List<MessageExt> attempts = new CopyOnWriteArrayList<>();
        DefaultMQPushConsumer consumer = consumer(maxReconsumeTimes);
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            attempts.addAll(messages);
            context.setDelayLevelWhenNextConsume(level);
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        consumer.start();
        return attempts;
    }

    private MessageExt deadLetter() throws Exception {
        DefaultMQProducer routes = clients.producer();
        await("the dead-letter topic", () -> {
            try {
                return !routes.fetchPublishMessageQueues("%DLQ%" + group).isEmpty();
            } catch (MQClientException notYet) {
                Thread.sleep(100);
                return false;
            }
        });
        List<MessageExt> dead = Clients.collect(clients.pushConsumer(name("support"), "%DLQ%" + group, "*"));
        await("a dead letter", () -> !dead.isEmpty());
        return dead.get(0);
    }
}
