package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.message;
import static io.raftmq.rocketmq.Clients.name;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.Test;

/** Transactions while nodes die and restart. */
class TransactionFailoverTest {
    private static final int MESSAGES = 16;

    @Test
    void aCommitThatMeetsAnElectionNeedsNoCheck() throws Exception {
        assumeTrue(Broker.isRaftMq(), "kills a node");
        try (Broker broker = Broker.start("commits", 3, "rocketmq.transaction-check-interval=1h");
                Clients clients = new Clients(broker)) {
            String topic = name("orders");
            broker.raftmq("topic", "create", topic, "--partitions", "6");
            DefaultMQProducer producer = clients.add(new DefaultMQProducer(name("shop")), DefaultMQProducer::shutdown);
            producer.setPollNameServerInterval(3_600_000);
            producer.start();
            Message half = message(topic, "paid", "half");
            MessageAccessor.putProperty(half, "TRAN_MSG", "true");
            MessageAccessor.putProperty(half, "PGROUP", producer.getProducerGroup());
            List<SendResult> sent = new ArrayList<>();
            for (MessageQueue queue : producer.fetchPublishMessageQueues(topic)) {
                if (queue.getBrokerName().equals("raftmq")) {
                    sent.add(producer.send(half, queue));
                }
            }

            // The commits follow the current route, to a broker port 10 above its node's name server port. Another node
            // dies.
            String route =
                    producer.getDefaultMQProducerImpl().getmQClientFactory().findBrokerAddressInPublish("raftmq");
            int port = Integer.parseInt(route.substring(route.indexOf(':') + 1));
            broker.kill(broker.values("namesrv").get(0).endsWith(":" + (port - 10)) ? 2 : 1);
            for (SendResult result : sent) {
                producer.getDefaultMQProducerImpl()
                        .endTransaction(half, result, LocalTransactionState.COMMIT_MESSAGE, null);
            }
            producer.shutdown();

            DefaultMQPushConsumer consumer = clients.pushConsumer(name("billing"), topic, "*");
            // The client's start() throws if the name server that it picks first is down.
            consumer.setNamesrvAddr(broker.values("namesrv").get(2));
            List<MessageExt> received = Clients.collect(consumer);
            await("the message of each partition", () -> received.size() >= 6);
            assertThat(received).extracting(MessageExt::getQueueId).containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5);
        }
    }

    @Test
    void checksContinueAfterAFailoverAndARestartOfAllNodes() throws Exception {
        assumeTrue(Broker.isRaftMq(), "kills nodes");
        try (Broker broker = Broker.start("transactions", 3, "rocketmq.transaction-check-interval=500ms");
                Clients clients = new Clients(broker)) {
            String topic = name("orders");
            String group = name("shop");
            TransactionMQProducer first = Transactions.producer(
                    clients, group, half -> LocalTransactionState.UNKNOW, half -> LocalTransactionState.UNKNOW);
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < MESSAGES; i++) {
                boolean commit = i % 3 != 0;
                first.sendMessageInTransaction(
                        message(topic, commit ? "COMMIT_MESSAGE" : "ROLLBACK_MESSAGE", "m" + i), null);
                if (commit) {
                    expected.add("m" + i);
                }
            }
            first.shutdown();

            Set<String> checked = ConcurrentHashMap.newKeySet();
            CompletableFuture<Void> restarted = new CompletableFuture<>();
            TransactionMQProducer second = Transactions.producer(clients, group, Transactions::byTag, half -> {
                checked.add(half.getTransactionId());
                return restarted.isDone() ? Transactions.byTag(half) : LocalTransactionState.UNKNOW;
            });
            second.send(message(topic, "plain", "route"));
            await("a check of each transaction", () -> checked.size() == MESSAGES);

            broker.kill(1);
            checked.clear();
            await("further checks without node 1", () -> checked.size() == MESSAGES);

            broker.kill(2, 3);
            broker.restart(1, 2, 3);
            restarted.complete(null);
            List<MessageExt> received =
                    Clients.collect(clients.pushConsumer(name("billing"), topic, "COMMIT_MESSAGE || ROLLBACK_MESSAGE"));
            await("the committed messages", () -> received.size() >= expected.size());
            await(
                    "the rollbacks",
                    () -> !broker.raftmq("transaction", "list", topic).contains(group));
            assertThat(bodies(received)).containsExactlyInAnyOrderElementsOf(expected);
        }
    }
}
