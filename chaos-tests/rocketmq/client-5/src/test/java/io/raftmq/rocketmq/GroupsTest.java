package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.collect;
import static io.raftmq.rocketmq.Clients.name;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.simulation.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.store.ReadOffsetType;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** How the members of a group divide queues and keep their offsets. */
@Execution(ExecutionMode.CONCURRENT)
@SuppressWarnings("deprecation")
class GroupsTest {
    private final Clients clients = new Clients();

    @AfterEach
    void shutDown() {
        clients.close();
    }

    /** The enum is in different packages in 4.x and 5.x. */
    private static void broadcast(DefaultMQPushConsumer consumer) throws Exception {
        Class<?> model =
                DefaultMQPushConsumer.class.getMethod("getMessageModel").getReturnType();
        DefaultMQPushConsumer.class
                .getMethod("setMessageModel", model)
                .invoke(consumer, model.getField("BROADCASTING").get(null));
    }

    @Test
    void membersShareTheQueuesAndTakeOverWithoutRepeats() throws Exception {
        TestTopic topic = TestTopic.create(clients, 4);
        String group = name("billing");
        DefaultMQPushConsumer first = clients.pushConsumer(group, topic.name(), "a || b");
        DefaultMQPushConsumer second = clients.pushConsumer(group, topic.name(), "a || b");
        // A member that rebalances while it is alone takes all queues, and may read them beside their next owner.
        first.suspend();
        second.suspend();
        List<MessageExt> ofFirst = collect(first);
        List<MessageExt> ofSecond = collect(second);
        first.resume();
        second.resume();
        await(
                "two queues each",
                () -> topic.takenBy(first).size() == 2 && topic.takenBy(second).size() == 2);

        List<String> sent = new ArrayList<>(topic.sendToAll("a"));
        await("two messages each", () -> ofFirst.size() == 2 && ofSecond.size() == 2);
        topic.awaitConsumed(second);
        second.shutdown();
        sent.addAll(topic.sendToAll("b"));
        await("the later messages", () -> bodies(ofFirst).containsAll(sent.subList(4, 8)));
        topic.awaitConsumed(first);

        List<String> received = new ArrayList<>(bodies(ofFirst));
        received.addAll(bodies(ofSecond));
        assertThat(received).containsExactlyInAnyOrderElementsOf(sent);
    }

    @Test
    void aRestartedConsumerContinuesWhereItStopped() throws Exception {
        TestTopic topic = TestTopic.create(clients, 1);
        String group = name("restarted");
        DefaultMQPushConsumer before = clients.pushConsumer(group, topic.name(), "*");
        List<MessageExt> early = collect(before);
        await("the first message", () -> !early.isEmpty());
        topic.awaitConsumed(before);
        before.shutdown();

        topic.send("paid", "next");
        DefaultMQPushConsumer after = clients.pushConsumer(group, topic.name(), "*");
        List<MessageExt> late = collect(after);
        await("the next message", () -> bodies(late).contains("next"));
        topic.awaitConsumed(after);
        assertThat(bodies(late)).containsExactly("next");
    }

    @Test
    void everyBroadcastMemberGetsEverything() throws Exception {
        TestTopic topic = TestTopic.create(clients, 2);
        List<String> sent = topic.sendToAll("price");
        String group = name("caches");
        for (int member = 0; member < 2; member++) {
            DefaultMQPushConsumer consumer = clients.pushConsumer(group, topic.name(), "price");
            broadcast(consumer);
            List<MessageExt> received = collect(consumer);
            await("all prices", () -> received.size() >= sent.size());
            assertThat(bodies(received)).containsExactlyInAnyOrderElementsOf(sent);
        }
    }

    /** Without a route it knows no broker, and sends no heartbeat. */
    @Test
    void aBroadcastMemberThatStartsBeforeItsOnlyTopicGetsTheFirstMessages() throws Exception {
        assumeTrue(Simulation.isActive(), "it must report its age within a second; RocketMQ starts it at the end");
        String name = name("later");
        DefaultMQPushConsumer early = broadcastFromLast(name);
        List<MessageExt> received = collect(early);
        TestTopic topic = TestTopic.create(clients, name, 2);
        List<String> sent = new ArrayList<>(topic.sendToAll("first"));

        await("its next route poll", () -> topic.takenBy(early).size() == 2);
        sent.addAll(topic.sendToAll("later"));
        await("the later messages", () -> bodies(received).containsAll(sent.subList(2, 4)));
        sent.add("seed");
        await("the first messages", () -> received.size() >= sent.size());
        assertThat(bodies(received)).containsExactlyInAnyOrderElementsOf(sent);
    }

    @Test
    void aBroadcastMemberThatStartsAfterANewTopicSkipsItsFirstMessages() throws Exception {
        TestTopic topic = TestTopic.create(clients, 1);
        Thread.sleep(200);
        DefaultMQPushConsumer late = broadcastFromLast(topic.name());
        List<MessageExt> received = collect(late);

        await("its queue", () -> !topic.takenBy(late).isEmpty());
        topic.send("paid", "later");
        await("the later message", () -> bodies(received).contains("later"));
        topic.awaitConsumed(late);
        assertThat(bodies(received)).containsExactly("later");
    }

    private DefaultMQPushConsumer broadcastFromLast(String topic) throws Exception {
        DefaultMQPushConsumer consumer = clients.pushConsumer(name("caches"), topic, "*");
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        broadcast(consumer);
        return consumer;
    }

    @Test
    void aStaleCommitDoesNotRewindAPushConsumer() throws Exception {
        assumeTrue(Broker.isRaftMq(), "RocketMQ stores whatever is committed");
        TestTopic topic = TestTopic.create(clients, 1);
        topic.send("paid", "one", "two");
        DefaultMQPushConsumer consumer = clients.pushConsumer(name("stale"), topic.name(), "*");
        List<MessageExt> received = collect(consumer);
        await("three messages", () -> received.size() == 3);

        consumer.getOffsetStore().updateConsumeOffsetToBroker(topic.first(), 3, false);
        consumer.getOffsetStore().updateConsumeOffsetToBroker(topic.first(), 1, false);
        assertThat(consumer.getOffsetStore().readOffset(topic.first(), ReadOffsetType.READ_FROM_STORE))
                .isEqualTo(3);
    }

    @Test
    void aRollingChangeOfTagsLosesNothingAndIsReported() throws Exception {
        assumeTrue(Broker.isRaftMq(), "RocketMQ filters by the last heartbeat, and loses messages");
        TestTopic topic = TestTopic.create(clients, 2);
        String group = name("rolling");
        DefaultMQPushConsumer old = clients.pushConsumer(group, topic.name(), "a");
        DefaultMQPushConsumer wider = clients.pushConsumer(group, topic.name(), "a || b");
        List<MessageExt> ofOld = collect(old);
        List<MessageExt> ofWider = collect(wider);
        await(
                "one queue each",
                () -> topic.takenBy(old).size() == 1 && topic.takenBy(wider).size() == 1);

        List<String> forBoth = topic.sendToAll("a");
        List<String> onlyForWider = topic.sendToAll("b");
        // Not by count: the first member may still be taking both queues, one by one, and then repeats messages.
        await("what each may consume", () -> {
            List<String> received = new ArrayList<>(bodies(ofOld));
            received.addAll(bodies(ofWider));
            return received.containsAll(forBoth) && onlyForWider.stream().anyMatch(bodies(ofWider)::contains);
        });
        await(
                "the report",
                () -> Broker.shared().raftmq("group", "describe", group).contains("conflict: topic"));
        old.shutdown();

        await("the message that was held back", () -> bodies(ofWider).containsAll(onlyForWider));
    }

    @Test
    void orderlyMembersWithUnrelatedTagsEachGetTheirs() throws Exception {
        assumeTrue(Broker.isRaftMq(), "RocketMQ filters by the last heartbeat, and loses messages");
        TestTopic topic = TestTopic.create(clients, 2);
        String group = name("split");
        List<MessageExt> received = new CopyOnWriteArrayList<>();
        for (String tag : List.of("a", "b")) {
            DefaultMQPushConsumer consumer = clients.pushConsumer(group, topic.name(), tag);
            consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
                received.addAll(messages);
                return ConsumeOrderlyStatus.SUCCESS;
            });
            consumer.start();
        }
        List<String> sent = new ArrayList<>(topic.sendToAll("a"));
        sent.addAll(topic.sendToAll("b"));
        await("all messages", () -> bodies(received).containsAll(sent));
    }

    @Test
    void aResetMovesARunningConsumer() throws Exception {
        assumeTrue(Broker.isRaftMq(), "uses the raftmq command");
        TestTopic topic = TestTopic.create(clients, 1);
        topic.send("paid", "one");
        String group = name("replayed");
        DefaultMQPushConsumer consumer = clients.pushConsumer(group, topic.name(), "*");
        List<MessageExt> received = collect(consumer);
        await("two messages", () -> received.size() == 2);
        topic.awaitConsumed(consumer);
        consumer.getOffsetStore().updateConsumeOffsetToBroker(topic.first(), 2, false);

        Broker.shared().raftmq("group", "reset-offset", group, "--topic", topic.name(), "--to", "earliest");
        await("both again", () -> received.size() >= 4);
        assertThat(bodies(received)).containsExactlyInAnyOrder("seed", "one", "seed", "one");
    }
}
