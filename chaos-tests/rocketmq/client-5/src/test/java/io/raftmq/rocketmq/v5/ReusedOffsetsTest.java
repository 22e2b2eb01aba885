package io.raftmq.rocketmq.v5;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.Clients;
import io.raftmq.simulation.Simulation;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.store.ReadOffsetType;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyRemotingClient;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.heartbeat.MessageModel;
import org.junit.jupiter.api.Test;

/** Consumers keep running while a standby site takes over without the last messages that they have read. */
class ReusedOffsetsTest {
    private static final String TOPIC = "orders";
    private static final String DEAD_LETTERS = "%DEAD%billing";
    private static final String RETRIES = "%RETRY%billing";
    private static final String FORGOTTEN = "refunds";
    private static final String PARTLY_KEPT = "prices";

    @Test
    @SuppressWarnings("deprecation")
    void runningConsumersGetTheNewMessagesAtOffsetsThatTheyHadPassed() throws Exception {
        assumeTrue(Broker.isRaftMq());
        try (Broker broker = Broker.startSites("reused", 3, 1);
                Clients clients = new Clients(broker)) {
            broker.raftmq("topic", "create", TOPIC, "--partitions", "1");
            broker.raftmq("topic", "create", PARTLY_KEPT, "--partitions", "1");
            produce(broker, PARTLY_KEPT, "done", "kept-0", "kept-1");
            awaitStandby(broker, PARTLY_KEPT);
            awaitStandby(broker, TOPIC);
            List<String> nameServers = broker.values("namesrv");
            broker.stop(4);
            produce(broker, TOPIC, "lost-0", "lost-1");
            produce(broker, PARTLY_KEPT, "lost");
            broker.raftmq("topic", "create", FORGOTTEN, "--partitions", "1");
            produce(broker, FORGOTTEN, "forgotten");

            DefaultMQPushConsumer clustering = quick(clients.pushConsumer("billing", TOPIC, "*"));
            DefaultMQPushConsumer broadcasting = quick(clients.pushConsumer("caches", TOPIC, "*"));
            broadcasting.setMessageModel(MessageModel.BROADCASTING);
            clustering.subscribe(FORGOTTEN, "*");
            broadcasting.subscribe(FORGOTTEN, "*");
            DefaultMQPushConsumer slow = quick(clients.pushConsumer("displays", PARTLY_KEPT, "*"));
            slow.setMessageModel(MessageModel.BROADCASTING);
            DefaultLitePullConsumer lite =
                    quick(clients.add(new DefaultLitePullConsumer("reports"), DefaultLitePullConsumer::shutdown));
            lite.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            lite.subscribe(TOPIC, "*");
            lite.subscribe(FORGOTTEN, "*");
            // A consumer's start fails if it picks a name server that is down.
            for (ClientConfig each : List.of(clustering, broadcasting, slow, lite)) {
                each.setNamesrvAddr(nameServers.get(0));
            }
            lite.start();
            List<MessageExt> billed = Clients.collect(clustering);
            List<MessageExt> cached = Clients.collect(broadcasting);
            CountDownLatch moved = new CountDownLatch(1);
            List<MessageExt> displayed = collectOneUntil(moved, slow);
            var slowQueues = slow.getDefaultMQPushConsumerImpl()
                    .getRebalanceImpl()
                    .getProcessQueueTable()
                    .values();
            await(
                    "three prefetched messages",
                    () -> displayed.size() == 2
                            && slowQueues.stream()
                                    .anyMatch(queue -> queue.getMsgCount().get() == 3));
            var prefetched = slowQueues.iterator().next();
            lite.updateNameServerAddress(String.join(";", nameServers));
            for (DefaultMQPushConsumer each : List.of(clustering, broadcasting, slow)) {
                each.getDefaultMQPushConsumerImpl()
                        .getmQClientFactory()
                        .getMQClientAPIImpl()
                        .updateNameServerAddressList(String.join(";", nameServers));
            }
            List<MessageExt> polled = new ArrayList<>();
            await("the messages that will be lost", () -> {
                polled.addAll(lite.poll(20));
                return List.of(billed, cached, polled).stream()
                        .allMatch(each -> bodies(each).containsAll(List.of("lost-0", "lost-1", "forgotten")));
            });

            // They must not pull before the queue has grown past their positions again.
            var queues = lite.assignment();
            clustering.suspend();
            broadcasting.suspend();
            lite.pause(queues);
            broker.kill(1, 2, 3);
            broker.recover(4, "--lost-nodes", "1,2,3", "--confirm");
            broker.restart(4);
            produce(broker, TOPIC, "new-0", "new-1", "new-2");

            MessageExt lost = List.copyOf(billed).stream()
                    .filter(message -> message.getTopic().equals(TOPIC))
                    .findFirst()
                    .orElseThrow();
            var api = clustering
                    .getDefaultMQPushConsumerImpl()
                    .getmQClientFactory()
                    .getMQClientAPIImpl();
            String address = broker.values("namesrv").get(3);
            await("a refused send-back of a lost message", () -> {
                try {
                    api.consumerSendMessageBack(address, "raftmq", lost, "billing", 0, Clients.TIMEOUT_MS, 16);
                } catch (MQBrokerException refused) {
                    return refused.getErrorMessage().contains("another message");
                }
                throw new AssertionError("the new message at its offset was sent back");
            });

            processesWithOneIdAreEachMovedBack(address);

            // After the send-back: a recreated topic leads to an offset reset, which resumes a suspended consumer.
            broker.raftmq("topic", "create", FORGOTTEN, "--partitions", "1");
            produce(broker, FORGOTTEN, "again-0", "again-1");
            clustering.resume();
            broadcasting.resume();
            lite.resume(queues);
            List<String> expected = List.of("new-0", "new-1", "new-2", "again-0", "again-1");
            await("the clustering consumer", () -> bodies(billed).containsAll(expected));
            await("the broadcasting consumer", () -> bodies(cached).containsAll(expected));
            await("the lite pull consumer", () -> {
                polled.addAll(lite.poll(20));
                return bodies(polled).containsAll(expected);
            });

            await("the move of the slow consumer", prefetched::isDropped);
            moved.countDown();
            await(
                    "the surviving message that it had prefetched",
                    () -> bodies(displayed).contains("kept-1"));
            if (Simulation.isActive()) { // otherwise the client may be too slow to report its cache
                assertThat(bodies(displayed)).containsOnlyOnce("done");
            }
        }
    }

    @Test
    void aDeadLetterIsKeptAlthoughALostCopyHadItsOffset() throws Exception {
        assumeTrue(Broker.isRaftMq());
        try (Broker broker = Broker.startSites("reused-copies", 3, 0);
                Clients clients = new Clients(broker)) {
            loseAfterADeadLetter(broker, clients, DEAD_LETTERS, TOPIC);
            produce(broker, TOPIC, "after");

            await("the second dead letter", () -> deadLetters(broker) == 2);
        }
    }

    @Test
    void aLostDeadLetterIsMadeAgainFromItsCopy() throws Exception {
        assumeTrue(Broker.isRaftMq());
        try (Broker broker = Broker.startSites("lost-letter", 3, 0);
                Clients clients = new Clients(broker)) {
            loseAfterADeadLetter(broker, clients, TOPIC, DEAD_LETTERS);

            await("the dead letter", () -> deadLetters(broker) == 1);
        }
    }

    /** The retry has no place in the emptied topic, so it ends as a dead letter. */
    @Test
    void aRetryIsNotSkippedIfOnlyThePositionBehindItIsKept() throws Exception {
        assumeTrue(Broker.isRaftMq());
        try (Broker broker = Broker.startSites("lost-retry", 3, 0);
                Clients clients = new Clients(broker)) {
            Loss loss = Loss.prepare(broker, TOPIC, RETRIES);
            DefaultMQPushConsumer push = quick(clients.pushConsumer("billing", TOPIC, "*"));
            push.setNamesrvAddr(loss.nameServer());
            push.registerMessageListener(
                    (MessageListenerConcurrently) (messages, context) -> ConsumeConcurrentlyStatus.RECONSUME_LATER);
            push.start();
            await("the group", () -> broker.raftmq("group", "list").contains("billing"));
            produce(broker, TOPIC, "failed");
            var offsets = push.getDefaultMQPushConsumerImpl().getOffsetStore();
            MessageQueue queue = new MessageQueue(TOPIC, "raftmq", 0);
            await("the send-back", () -> offsets.readOffset(queue, ReadOffsetType.READ_FROM_MEMORY) == 1);
            push.shutdown();

            DefaultLitePullConsumer lite =
                    quick(clients.add(new DefaultLitePullConsumer("billing"), DefaultLitePullConsumer::shutdown));
            lite.setNamesrvAddr(loss.nameServer());
            lite.setAutoCommit(false);
            lite.subscribe(TOPIC, "*");
            lite.start();
            MessageQueue retries = new MessageQueue(RETRIES, "raftmq", 0);
            await(
                    "the position behind the retry",
                    () -> lite.getOffsetStore().readOffset(retries, ReadOffsetType.READ_FROM_STORE) == 1);
            Thread.sleep(1_000); // until the survivor has learned of that commit, without which the retry is passed on
            // anyway
            loss.happen();

            await("the dead letter", () -> deadLetters(broker) == 1);
        }
    }

    /** A message becomes a dead letter, and a recovery then keeps only one of its two topics. From then on only "after" fails. */
    private static void loseAfterADeadLetter(Broker broker, Clients clients, String lost, String kept)
            throws Exception {
        Loss loss = Loss.prepare(broker, lost, kept);
        DefaultMQPushConsumer consumer = quick(clients.pushConsumer("billing", TOPIC, "*"));
        consumer.setNamesrvAddr(loss.nameServer());
        consumer.setMaxReconsumeTimes(0);
        AtomicReference<String> failing = new AtomicReference<>("before");
        consumer.registerMessageListener((MessageListenerConcurrently)
                (messages, context) -> bodies(messages).contains(failing.get())
                        ? ConsumeConcurrentlyStatus.RECONSUME_LATER
                        : ConsumeConcurrentlyStatus.CONSUME_SUCCESS);
        consumer.start();
        await("the group", () -> broker.raftmq("group", "list").contains("billing"));
        produce(broker, TOPIC, "before");
        await("the first dead letter", () -> deadLetters(broker) == 1);

        failing.set("after");
        loss.happen();
    }

    /** A recovery on the survivor that keeps one topic whole, and empties another, whose only replica is on the holder. */
    private record Loss(Broker broker, int holder, int survivor, int third) {
        static Loss prepare(Broker broker, String lost, String kept) throws Exception {
            broker.raftmq("topic", "create", kept, "--partitions", "1");
            broker.raftmq("topic", "create", lost, "--partitions", "1", "--replicas", "1");
            Matcher leader =
                    Pattern.compile("\"leader\": ?(\\d)").matcher(broker.raftmq("topic", "describe", lost, "--json"));
            assertThat(leader.find()).isTrue();
            int holder = Integer.parseInt(leader.group(1));
            int survivor = holder % 3 + 1;
            int third = survivor % 3 + 1;
            broker.stop(third); // so that every quorum includes the survivor
            return new Loss(broker, holder, survivor, third);
        }

        String nameServer() throws Exception {
            return broker.values("namesrv").get(survivor - 1);
        }

        void happen() throws Exception {
            broker.kill(holder);
            broker.stop(survivor);
            broker.recover(survivor, "--lost-nodes", holder + "," + third, "--confirm", "--allow-empty");
            broker.restart(survivor);
        }
    }

    private static long deadLetters(Broker broker) throws InterruptedException {
        Thread.sleep(500); // a command costs too much to repeat without a pause
        return broker.raftmq("dlq", "list", "billing")
                .lines()
                .filter(line -> line.contains("FAILED"))
                .count();
    }

    /** Starts a consumer whose only thread blocks in its second message. */
    private static List<MessageExt> collectOneUntil(CountDownLatch released, DefaultMQPushConsumer consumer)
            throws Exception {
        List<MessageExt> received = new CopyOnWriteArrayList<>();
        consumer.setConsumeThreadMin(1);
        consumer.setConsumeThreadMax(1);
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            received.addAll(messages);
            try {
                if (received.size() > 1) {
                    released.await();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        return received;
    }

    private static void awaitStandby(Broker broker, String topic) throws Exception {
        long sentMs = System.currentTimeMillis();
        Pattern copy = Pattern.compile("\"topic\": ?\"" + topic + "\"[^}]*\"complete\"[^}]*\"currentAsOfMs\": ?(\\d+)");
        await(
                "the standby copy of " + topic,
                () -> copy.matcher(broker.raftmq("site", "status", "--json"))
                        .results()
                        .anyMatch(found -> Long.parseLong(found.group(1)) > sentMs));
    }

    /** Native messages have no unique key, so only their offsets identify them. */
    private static void produce(Broker broker, String topic, String... bodies) throws Exception {
        Path file = Files.write(broker.directory().resolve("bodies"), List.of(bodies));
        broker.raftmq("produce", "--topic", topic, "--file", file.toString());
    }

    private static <C extends ClientConfig> C quick(C client) {
        client.setPollNameServerInterval(500);
        client.setHeartbeatBrokerInterval(500);
        return client;
    }

    /** Request by request, since the consumers of one JVM cannot share an id. */
    private static void processesWithOneIdAreEachMovedBack(String address) throws Exception {
        List<NettyRemotingClient> connections = new ArrayList<>();
        try {
            for (int process = 0; process < 2; process++) {
                var connection = new NettyRemotingClient(new NettyClientConfig());
                connections.add(connection);
                connection.start();
                RemotingCommand heartbeat = RemotingCommand.createRequestCommand(RequestCode.HEART_BEAT, null);
                heartbeat.setBody("""
    {"clientID": "host@DEFAULT", "consumerDataSet": [{"groupName": "twins", "messageModel": "BROADCASTING",
     "subscriptionDataSet": [{"topic": "orders"}]}]}""".getBytes(StandardCharsets.UTF_8));
                connection.invokeSync(address, heartbeat, Clients.TIMEOUT_MS);
                for (String offset : List.of("2", "0")) {
                    RemotingCommand pull = RemotingCommand.createRequestCommand(RequestCode.PULL_MESSAGE, null);
                    Map.of(
                                    "consumerGroup",
                                    "twins",
                                    "topic",
                                    TOPIC,
                                    "queueId",
                                    "0",
                                    "queueOffset",
                                    offset,
                                    "maxMsgNums",
                                    "1",
                                    "sysFlag",
                                    "0")
                            .forEach(pull::addExtField);
                    assertThat(connection
                                    .invokeSync(address, pull, Clients.TIMEOUT_MS)
                                    .getCode())
                            .as("process %d at offset %s", process, offset)
                            .isEqualTo(offset.equals("0") ? ResponseCode.SUCCESS : ResponseCode.PULL_OFFSET_MOVED);
                }
            }
        } finally {
            connections.forEach(NettyRemotingClient::shutdown);
        }
    }
}
