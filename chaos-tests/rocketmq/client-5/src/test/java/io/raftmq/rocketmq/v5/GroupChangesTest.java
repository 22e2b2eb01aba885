package io.raftmq.rocketmq.v5;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.collect;
import static io.raftmq.rocketmq.Clients.name;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.Clients;
import io.raftmq.rocketmq.TestTopic;
import io.raftmq.simulation.Simulation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Groups whose members choose their own queues, that change their kind of consumer, or that are renamed. */
@Execution(ExecutionMode.CONCURRENT)
@SuppressWarnings("deprecation")
class GroupChangesTest {
    private static final int ONE_SECOND = 1;
    private static final int TEN_SECONDS = 3;
    private static final int AN_HOUR = 17;

    private final Clients clients = new Clients();
    private final String group = name("billing");

    @AfterEach
    void shutDown() {
        clients.close();
    }

    @Test
    void pullConsumersWithDifferentRegisteredTopicsEachGetTheirOwnQueues() throws Exception {
        TestTopic shared = TestTopic.create(clients, 2);
        TestTopic other = TestTopic.create(clients, 1);
        shared.sendToAll("a");
        List<DefaultMQPullConsumer> consumers = List.of(pullConsumer(shared), pullConsumer(shared, other));

        for (MessageQueue queue : shared.queues()) {
            PullResult result = consumers.get(queue.getQueueId()).pull(queue, "*", 0, 32);
            assertThat(result.getMsgFoundList()).as("%s", result).isNotEmpty();
        }
    }

    private DefaultMQPullConsumer pullConsumer(TestTopic... topics) throws Exception {
        DefaultMQPullConsumer consumer = clients.add(new DefaultMQPullConsumer(group), DefaultMQPullConsumer::shutdown);
        for (TestTopic topic : topics) {
            consumer.addRegisterSubscriptions(topic.name(), null);
        }
        consumer.start();
        for (TestTopic topic : topics) {
            consumer.fetchSubscribeMessageQueues(topic.name());
            consumer.getDefaultMQPullConsumerImpl()
                    .getRebalanceImpl()
                    .getmQClientFactory()
                    .updateTopicRouteInfoFromNameServer(topic.name());
        }
        await(
                "its heartbeat",
                () -> consumer.getDefaultMQPullConsumerImpl()
                        .getRebalanceImpl()
                        .getmQClientFactory()
                        .sendHeartbeatToAllBrokerWithLock());
        return consumer;
    }

    @Test
    void pushConsumersWithAStrategyOfTheirOwnEachGetTheirOwnQueues() throws Exception {
        TestTopic shared = TestTopic.create(clients, 2);
        TestTopic other = TestTopic.create(clients, 1);
        List<List<MessageExt>> received = new ArrayList<>();
        for (MessageQueue queue : shared.queues()) {
            DefaultMQPushConsumer consumer = clients.pushConsumer(group, shared.name(), "*");
            if (queue.getQueueId() == 1) {
                consumer.subscribe(other.name(), "*");
            }
            consumer.setAllocateMessageQueueStrategy(new AllocateMessageQueueAveragely() {
                @Override
                public List<MessageQueue> allocate(
                        String name, String client, List<MessageQueue> all, List<String> clientIds) {
                    return all.stream()
                            .filter(each -> each.getQueueId() == queue.getQueueId())
                            .toList();
                }
            });
            received.add(collect(consumer));
        }
        shared.sendToAll("a");

        await(
                "both queues",
                () -> bodies(received.get(0)).contains("a-0")
                        && bodies(received.get(1)).contains("a-1"));
    }

    @Test
    void litePullConsumersGetTheRetriesThatPushConsumersHaveLeft() throws Exception {
        List<String> scheduled =
                IntStream.range(0, 20).mapToObj(i -> "scheduled " + i).toList();
        TestTopic topic = leaveRetries(TEN_SECONDS, scheduled);
        DefaultLitePullConsumer consumer =
                clients.add(new DefaultLitePullConsumer(group), DefaultLitePullConsumer::shutdown);
        consumer.subscribe(topic.name(), "*");
        consumer.start();
        List<String> seen = new ArrayList<>();

        await("the retries", () -> {
            seen.addAll(bodies(consumer.poll(1_000)));
            return seen.contains("due") && seen.containsAll(scheduled);
        });
        topic.send("a", "later");
        await("the next message, and no lag", () -> {
            seen.addAll(bodies(consumer.poll(1_000)));
            return seen.contains("later")
                    && Broker.shared().raftmq("group", "describe", group).contains(", lag 0");
        });
        // On real time the first poll can be late. The client then commits backwards, and gets "done too" again.
        assertThat(seen).doesNotContain("seed", "done");
        if (Simulation.isActive()) {
            assertThat(seen).doesNotContain("done too");
            assertThat(seen)
                    .as("each of the two rounds delivers a message at most once")
                    .allMatch(body -> Collections.frequency(seen, body) <= 2);
        }
    }

    @Test
    void everyCloneGetsTheRetriesOfItsSource() throws Exception {
        TestTopic topic = leaveRetries(AN_HOUR, List.of("scheduled"));
        for (String clone : List.of(name("renamed"), name("renamed"))) {
            assertThat(Broker.shared().raftmq("group", "clone", group, clone)).doesNotContain("warning");
            assertThat(Broker.shared().raftmq("group", "ledger", clone)).doesNotContain("%RETRY%" + group);
            List<MessageExt> received = collect(clients.pushConsumer(clone, topic.name(), "*"));

            await("the retries", () -> bodies(received).containsAll(List.of("due", "scheduled")));
            topic.send("a", clone);
            await("the next message", () -> bodies(received).contains(clone));
            assertThat(bodies(received)).doesNotContain("seed", "done", "done too");
        }
    }

    /** A push consumer finishes all messages but "due" and the scheduled ones, whose retries it does not get. */
    private TestTopic leaveRetries(int laterLevel, List<String> scheduled) throws Exception {
        assumeTrue(Broker.isRaftMq(), "RocketMQ leaves them in the retry topic");
        TestTopic topic = TestTopic.create(clients, 1);
        Set<String> seen = ConcurrentHashMap.newKeySet();
        DefaultMQPushConsumer consumer = clients.pushConsumer(group, topic.name(), "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            String body = bodies(messages).get(0);
            if (body.equals("due")) {
                consumer.suspend();
            }
            context.setDelayLevelWhenNextConsume(body.equals("due") ? ONE_SECOND : laterLevel);
            seen.add(body);
            return body.equals("due") || scheduled.contains(body)
                    ? ConsumeConcurrentlyStatus.RECONSUME_LATER
                    : ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        topic.send("a", "done");
        topic.send("a", scheduled.toArray(String[]::new));
        topic.send("a", "due", "done too");
        // A pull that is already waiting may still get a retry. Its offset must be committed with its next copy.
        consumer.setAwaitTerminationMillisWhenShutdown(Clients.TIMEOUT_MS);
        consumer.start();
        await("all messages", () -> seen.size() == 4 + scheduled.size());
        topic.awaitConsumed(consumer);
        consumer.shutdown();
        // LAG and OUTSTANDING are columns 5 and 6. On real time, retries with a short delay may be due by now.
        boolean mayBeDue = laterLevel == TEN_SECONDS && !Simulation.isActive();
        String outstanding = mayBeDue ? "\\d+" : Integer.toString(scheduled.size());
        String row = "(?s).*\n%RETRY%\\S+( +\\S+){3} +" + (scheduled.size() + 1) + " +" + outstanding + " .*";
        await(
                "the due retry, and the scheduled ones",
                () -> Broker.shared().raftmq("group", "describe", group).matches(row));
        return topic;
    }
}
