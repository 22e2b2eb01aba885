package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.collect;
import static io.raftmq.rocketmq.Clients.message;
import static io.raftmq.rocketmq.Clients.name;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.common.UtilAll;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Filters, start positions and the pull consumers. */
@Execution(ExecutionMode.CONCURRENT)
@SuppressWarnings("deprecation")
class ReadTest {
    private final Clients clients = new Clients();

    @AfterEach
    void shutDown() {
        clients.close();
    }

    private DefaultMQPullConsumer pullConsumer(String group) throws Exception {
        DefaultMQPullConsumer consumer = clients.add(new DefaultMQPullConsumer(group), DefaultMQPullConsumer::shutdown);
        consumer.start();
        return consumer;
    }

    private DefaultLitePullConsumer liteConsumer() {
        DefaultLitePullConsumer consumer =
                clients.add(new DefaultLitePullConsumer(name("lite")), DefaultLitePullConsumer::shutdown);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        return consumer;
    }

    private static List<String> poll(DefaultLitePullConsumer consumer, int count) throws Exception {
        List<MessageExt> polled = new ArrayList<>();
        await(count + " messages", () -> {
            polled.addAll(consumer.poll(100));
            return polled.size() >= count;
        });
        return bodies(polled);
    }

    @Test
    void tagsAreMatchedByTheirTextHoweverManyThereAre() throws Exception {
        TestTopic topic = TestTopic.create(clients, name("a|b"), 1);
        topic.send("Aa", "wanted");
        topic.send("BB", "equal hash");
        topic.send("order.paid", "dotted");
        String many = IntStream.range(0, 500).mapToObj(i -> "unused" + i).collect(Collectors.joining(" || "));
        DefaultMQPullConsumer consumer = pullConsumer(name("c|d"));

        assertThat(bodies(consumer.pull(topic.first(), "Aa", 0, 32).getMsgFoundList()))
                .containsExactly("wanted");
        for (String tags : List.of("Aa || order.paid", many + " || Aa || order.paid")) {
            assertThat(bodies(consumer.pull(topic.first(), tags, 0, 32).getMsgFoundList()))
                    .containsExactly("wanted", "dotted");
        }
        PullResult none = consumer.pull(topic.first(), many, 0, 32);
        assertThat(none.getPullStatus()).isEqualTo(PullStatus.NO_MATCHED_MSG);
        assertThat(none.getNextBeginOffset()).isEqualTo(4);
    }

    @Test
    void sqlFiltersByProperties() throws Exception {
        TestTopic topic = TestTopic.create(clients, 1);
        for (int amount : new int[] {5, 50, 7, 500}) {
            Message message = message(topic.name(), "paid", "amount " + amount);
            message.putUserProperty("amount", "" + amount);
            topic.producer().send(message, topic.first());
        }
        DefaultMQPushConsumer consumer = clients.pushConsumer(name("large"), topic.name(), "*");
        consumer.subscribe(topic.name(), MessageSelector.bySql("TAGS = 'paid' AND amount > 10"));
        List<MessageExt> received = collect(consumer);

        await("two messages", () -> received.size() >= 2);
        topic.awaitConsumed(consumer);
        assertThat(bodies(received)).containsExactlyInAnyOrder("amount 50", "amount 500");
    }

    @Test
    void badSqlIsRefusedAtTheStartAndInAPull() throws Exception {
        TestTopic topic = TestTopic.create(clients, 1);
        MessageSelector bad = MessageSelector.bySql("amount >>> AND");
        DefaultMQPushConsumer consumer = clients.pushConsumer(name("bad"), topic.name(), "*");
        consumer.subscribe(topic.name(), bad);

        assertThatThrownBy(() -> collect(consumer)).hasMessageContaining("CODE: 23");
        if (!Broker.isRaftMq()) {
            return; // RocketMQ serves a pull whose own expression does not compile
        }
        DefaultMQPullConsumer puller = pullConsumer(name("bad"));
        // The client learns from a heartbeat's response that the broker knows SQL92.
        puller.maxOffset(topic.first());
        await("the broker's refusal", () -> {
            puller.getDefaultMQPullConsumerImpl()
                    .getRebalanceImpl()
                    .getmQClientFactory()
                    .sendHeartbeatToAllBrokerWithLock();
            return catchThrowable(() -> puller.pull(topic.first(), bad, 0, 32))
                    .getMessage()
                    .contains("CODE: 23");
        });
    }

    @Test
    void aConsumerFromTheLastOffsetReadsAYoungQueueWhole() throws Exception {
        TestTopic topic = TestTopic.create(clients, 1);
        DefaultMQPushConsumer consumer = clients.pushConsumer(name("last"), topic.name(), "*");
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        List<MessageExt> received = collect(consumer);

        await("the first message", () -> !received.isEmpty());
        assertThat(bodies(received)).containsExactly("seed");
    }

    @Test
    void offsetsAreFoundByTime() throws Exception {
        TestTopic topic = TestTopic.create(clients, 1);
        DefaultMQPullConsumer puller = pullConsumer(name("times"));
        long seedMs = puller.pullBlockIfNotFound(topic.first(), "*", 0, 1)
                .getMsgFoundList()
                .get(0)
                .getStoreTimestamp();
        long nextSecond = (seedMs / 1_000 + 1) * 1_000;
        await("a later second", () -> System.currentTimeMillis() > nextSecond + 300);
        topic.send("late", "late");
        await("the second message", () -> puller.maxOffset(topic.first()) == 2);

        assertThat(puller.minOffset(topic.first())).isZero();
        assertThat(puller.earliestMsgStoreTime(topic.first())).isEqualTo(seedMs);
        assertThat(puller.searchOffset(topic.first(), seedMs)).isZero();
        assertThat(puller.searchOffset(topic.first(), nextSecond)).isEqualTo(1);

        DefaultMQPushConsumer consumer = clients.pushConsumer(name("since"), topic.name(), "*");
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_TIMESTAMP);
        consumer.setConsumeTimestamp(UtilAll.timeMillisToHumanString3(nextSecond));
        List<MessageExt> received = collect(consumer);
        await("the late message", () -> bodies(received).contains("late"));
        topic.awaitConsumed(consumer);
        // The timestamp does not apply in a young queue.
        assertThat(received).hasSize(2);
    }

    @Test
    void aConsumerMayStartBeforeItsTopicExists() throws Exception {
        String topic = name("later");
        DefaultMQPushConsumer consumer = clients.pushConsumer(name("early"), topic, "*");
        consumer.setPollNameServerInterval(500);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        List<MessageExt> received = collect(consumer);
        TestTopic.create(clients, topic, 2);

        await("the first message", () -> !received.isEmpty());
        assertThat(bodies(received)).containsExactly("seed");
    }

    @Test
    void aLitePullConsumerSubscribes() throws Exception {
        TestTopic topic = TestTopic.create(clients, 2);
        List<String> sent = topic.sendToAll("paid");
        DefaultLitePullConsumer consumer = liteConsumer();
        consumer.subscribe(topic.name(), "paid");
        consumer.start();

        assertThat(poll(consumer, 2)).containsExactlyInAnyOrderElementsOf(sent);
    }

    @Test
    void aLitePullConsumerSeeksInAssignedQueues() throws Exception {
        TestTopic topic = TestTopic.create(clients, 1);
        topic.send("paid", "one", "two");
        DefaultLitePullConsumer consumer = liteConsumer();
        consumer.start();
        consumer.assign(topic.queues());
        assertThat(poll(consumer, 3)).containsExactly("seed", "one", "two");

        consumer.seek(topic.first(), 1);
        assertThat(poll(consumer, 2)).containsExactly("one", "two");
    }

    @Test
    void aPullConsumerCommitsBackwardsAndIsToldOfAnOffsetBeyondTheEnd() throws Exception {
        TestTopic topic = TestTopic.create(clients, 1);
        topic.send("paid", "one", "two");
        String group = name("puller");
        DefaultMQPullConsumer consumer = pullConsumer(group);
        await("three messages", () -> consumer.maxOffset(topic.first()) == 3);

        assertThat(consumer.pull(topic.first(), "*", 3, 32).getPullStatus()).isEqualTo(PullStatus.NO_NEW_MSG);
        PullResult beyond = consumer.pull(topic.first(), "*", 99, 32);
        assertThat(beyond.getPullStatus()).isEqualTo(PullStatus.OFFSET_ILLEGAL);
        assertThat(beyond.getNextBeginOffset()).isEqualTo(3);
        for (long offset : new long[] {3, 1}) {
            consumer.getOffsetStore().updateConsumeOffsetToBroker(topic.first(), offset, true);
            await("offset " + offset, () -> consumer.fetchConsumeOffset(topic.first(), true) == offset);
        }
    }
}
