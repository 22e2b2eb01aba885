package io.raftmq.rocketmq.v5;

import static io.raftmq.rocketmq.Clients.TIMEOUT_MS;
import static io.raftmq.rocketmq.Clients.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.Clients;
import io.raftmq.rocketmq.Mqadmin;
import io.raftmq.rocketmq.TestTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.consumer.AckCallback;
import org.apache.rocketmq.client.consumer.AckResult;
import org.apache.rocketmq.client.consumer.AckStatus;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.PopCallback;
import org.apache.rocketmq.client.consumer.PopResult;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.impl.MQClientAPIImpl;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.protocol.header.AckMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.ChangeInvisibleTimeRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.PopMessageRequestHeader;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.apache.rocketmq.tools.command.consumer.SetConsumeModeSubCommand;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes of the request mode, and applications that send POP's requests themselves. The delivery contract covers the rest. */
@SuppressWarnings("deprecation") // the client's internals show its mode
class PopTest {

    private final Clients clients = new Clients();
    private final String group = Clients.name("popping");
    private final Set<String> processed = ConcurrentHashMap.newKeySet();
    private final Set<String> failing = ConcurrentHashMap.newKeySet();
    private final Set<String> failed = ConcurrentHashMap.newKeySet();
    private TestTopic topic;

    @BeforeEach
    void createTopic() throws Exception {
        assumeTrue(Broker.isRaftMq(), "RocketMQ has a mode for each topic and member");
        topic = TestTopic.create(clients, 2);
    }

    @AfterEach
    void shutDown() {
        clients.close();
    }

    @Test
    void aRunningGroupChangesItsModeAndKeepsItsRetries() throws Exception {
        TestTopic other = TestTopic.create(clients, 1);
        DefaultMQPushConsumer consumer = consumer(false);
        consumer.subscribe(other.name(), "*");
        consumer.start();
        for (String mode : List.of("POP", "PULL")) {
            String hard = "before-" + mode;
            failing.add(hard);
            topic.send("paid", hard);
            await("a failure", () -> failed.contains(hard));
            setMode(mode);
            List<String> sent = new ArrayList<>(topic.sendToAll("during-" + mode));
            await(mode, () -> pops(consumer) == mode.equals("POP"));
            failing.remove(hard);
            sent.add(hard);
            sent.addAll(other.sendToAll("after-" + mode));
            expect(sent);
        }
    }

    @Test
    void aGroupPullsWhileAMemberDividesTheQueuesItself() throws Exception {
        setMode("POP");
        DefaultMQPushConsumer popping = consumer(false);
        popping.start();
        await("POP", () -> pops(popping));
        expect(topic.sendToAll("first"));
        DefaultMQPushConsumer pulling = consumer(true);
        pulling.start();
        await(
                "a queue each",
                () -> topic.takenBy(popping).size() == 1
                        && topic.takenBy(pulling).size() == 1);
        expect(topic.sendToAll("second"));
        pulling.shutdown();
        await("POP again", () -> pops(popping));
        expect(topic.sendToAll("third"));
    }

    @Test
    void aConsumerWithAConditionSendsBackAndIsShownByTools() throws Exception {
        setMode("POP");
        DefaultMQPushConsumer consumer = consumer(false);
        consumer.subscribe(topic.name(), MessageSelector.bySql("TAGS = 'paid'"));
        List<MessageExt> received = Clients.collect(consumer);
        await("POP", () -> pops(consumer));
        topic.send("paid", "order");
        await("the message", () -> !received.isEmpty());
        DefaultMQAdminExt admin = Mqadmin.admin(clients);
        await("no lag", () -> admin.examineConsumeStats(group).computeTotalDiff() == 0);
        await(
                "the member",
                () -> admin.examineConsumerConnectionInfo(group).getConnectionSet().stream()
                        .anyMatch(each -> each.getClientId().equals(consumer.buildMQClientId())));
        consumer.sendMessageBack(received.get(0), 1);
        await("the retry", () -> received.size() > 1);
        assertThat(Clients.bodies(received)).containsOnly("order");
    }

    @Test
    void anApplicationPopsOneQueueAndSettlesThroughOtherNodes() throws Exception {
        MQClientAPIImpl api =
                topic.producer().getDefaultMQProducerImpl().getMqClientFactory().getMQClientAPIImpl();
        List<String> nodes = Broker.shared().values("namesrv");
        String last = nodes.get(nodes.size() - 1);
        for (boolean batch : List.of(false, true)) {
            topic.sendToAll("paid");
            MessageExt message = pop(api, nodes.get(0));
            assertThat(message.getQueueId()).isOne();
            ChangeInvisibleTimeRequestHeader change = new ChangeInvisibleTimeRequestHeader();
            change.setConsumerGroup(group);
            change.setTopic(topic.name());
            change.setQueueId(1);
            change.setOffset(message.getQueueOffset());
            change.setExtraInfo(message.getProperty("POP_CK"));
            change.setInvisibleTime(600_000L);
            Settled changed = new Settled();
            api.changeInvisibleTimeAsync("raftmq", last, change, TIMEOUT_MS, changed);

            AckMessageRequestHeader ack = new AckMessageRequestHeader();
            ack.setConsumerGroup(group);
            ack.setTopic(topic.name());
            ack.setQueueId(1);
            ack.setOffset(message.getQueueOffset());
            ack.setExtraInfo(changed.get().getExtraInfo());
            Settled acked = new Settled();
            if (batch) {
                api.batchAckMessageAsync(last, TIMEOUT_MS, acked, topic.name(), group, List.of(ack.getExtraInfo()));
            } else {
                api.ackMessageAsync(last, TIMEOUT_MS, acked, ack);
            }
            acked.get();
        }
        DefaultMQAdminExt admin = Mqadmin.admin(clients);
        var progress = admin.examineConsumeStats(group).getOffsetTable();
        assertThat(progress.get(topic.first()).getConsumerOffset()).isZero();
        assertThat(progress.get(topic.queues().get(1)).getConsumerOffset()).isEqualTo(2);
    }

    private static final class Settled extends CompletableFuture<AckResult> implements AckCallback {
        @Override
        public void onSuccess(AckResult result) {
            if (result.getStatus() == AckStatus.OK) {
                complete(result);
            } else {
                onException(new IllegalStateException(result.toString()));
            }
        }

        @Override
        public void onException(Throwable thrown) {
            completeExceptionally(thrown);
        }
    }

    private MessageExt pop(MQClientAPIImpl api, String node) throws Exception {
        PopMessageRequestHeader header = new PopMessageRequestHeader();
        header.setConsumerGroup(group);
        header.setTopic(topic.name());
        header.setQueueId(1);
        header.setMaxMsgNums(1);
        header.setInvisibleTime(600_000);
        CompletableFuture<PopResult> popped = new CompletableFuture<>();
        api.popMessageAsync("raftmq", node, header, TIMEOUT_MS, new PopCallback() {
            @Override
            public void onSuccess(PopResult result) {
                popped.complete(result);
            }

            @Override
            public void onException(Throwable thrown) {
                popped.completeExceptionally(thrown);
            }
        });
        return popped.thenApply(result -> result.getMsgFoundList().get(0)).get();
    }

    private void setMode(String mode) throws Exception {
        String node = Broker.shared().values("namesrv").get(0);
        String arguments = "-b " + node + " -t " + topic.name() + " -g " + group + " -q 8 -m " + mode;
        assertThat(Mqadmin.run(new SetConsumeModeSubCommand(), arguments)).contains("success");
    }

    private DefaultMQPushConsumer consumer(boolean clientRebalance) throws Exception {
        DefaultMQPushConsumer consumer = clients.pushConsumer(group, topic.name(), "*");
        consumer.setClientRebalance(clientRebalance);
        consumer.setMaxReconsumeTimes(1_000);
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            String body = Clients.bodies(messages).get(0);
            boolean fails = failing.contains(body);
            (fails ? failed : processed).add(body);
            context.setDelayLevelWhenNextConsume(2);
            return fails ? ConsumeConcurrentlyStatus.RECONSUME_LATER : ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        return consumer;
    }

    private static boolean pops(DefaultMQPushConsumer consumer) {
        return !consumer.getDefaultMQPushConsumerImpl()
                .getRebalanceImpl()
                .getPopProcessQueueTable()
                .isEmpty();
    }

    private void expect(List<String> bodies) throws Exception {
        await(bodies.toString(), () -> processed.containsAll(bodies));
    }
}
