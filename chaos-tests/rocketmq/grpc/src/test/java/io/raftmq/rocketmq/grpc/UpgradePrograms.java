package io.raftmq.rocketmq.grpc;

import static io.raftmq.rocketmq.grpc.Fixture.PROVIDER;
import static io.raftmq.rocketmq.grpc.Fixture.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicSettings;
import io.raftmq.rocketmq.Broker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.UtilAll;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;

/** Applications on RocketMQ's clients that depend on a broker's defaults. Each run creates a topic, and a group of the same name. */
final class UpgradePrograms implements AutoCloseable {
    private static final Duration LOCAL_TRANSACTION = Duration.ofSeconds(15);
    private static final Duration ROLLBACK_IS_FINAL = Duration.ofSeconds(30);

    /** What a new group of gRPC simple consumers gets. */
    record NewGroup(boolean earlierMessages, boolean severalOfAMessageGroup) {
        static NewGroup of(String release) {
            boolean likeRocketMq = !release.equals("0.2.0");
            return new NewGroup(likeRocketMq, likeRocketMq);
        }
    }

    private final Broker broker;
    private final RaftMqClient client;
    private final Producer producer;
    private final Deque<AutoCloseable> clients = new ArrayDeque<>();

    UpgradePrograms(Broker broker, RaftMqClient client) {
        this.broker = broker;
        this.client = client;
        producer = client.producer();
        clients.add(producer);
    }

    NewGroup newGrpcGroup(String name, int node) throws Exception {
        createWithEarlierMessage(name);
        SimpleConsumer consumer = simpleConsumer(name, node);
        List<String> received = new CopyOnWriteArrayList<>(Fixture.bodies(consumer.receive(16, Fixture.LONG)));
        for (int i = 0; i < 4; i++) {
            producer.send(
                    Message.builder(name).messageGroup("account").body("move").build());
        }
        await("a move", () -> {
            received.addAll(Fixture.bodies(consumer.receive(16, Fixture.LONG)));
            return received.contains("move");
        });
        return new NewGroup(received.contains("earlier"), received.indexOf("move") != received.lastIndexOf("move"));
    }

    /** Starts a classic group from the current time, and returns the first body that it gets. It rejects every message. */
    String newClassicGroup(String name) throws Exception {
        createWithEarlierMessage(name);
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(name);
        ClientSettings.configure(consumer, broker.nameServers());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_TIMESTAMP);
        consumer.setConsumeTimestamp(UtilAll.timeMillisToHumanString3(System.currentTimeMillis()));
        consumer.setConsumeThreadMin(1);
        consumer.subscribe(name, "*");
        List<String> received = new CopyOnWriteArrayList<>();
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            received.add(new String(messages.get(0).getBody(), UTF_8));
            context.setDelayLevelWhenNextConsume(-1);
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        Thread.sleep(1_000);
        producer.send(Message.builder(name).body("later").build());
        consumer.start();
        try {
            await(
                    "a dead letter",
                    () -> client.admin().describeTopic("%DEAD%" + name).isPresent());
        } finally {
            consumer.shutdown();
        }
        return received.get(0);
    }

    /**
     * A classic and a gRPC producer commit after 15 s, while their checkers roll back what they do not find. Both messages must
     * arrive. Returns how often the checkers were asked meanwhile.
     */
    int commitSlowly(String name) throws Exception {
        client.admin().createTopic(name, 1, TopicSettings.defaults());
        SimpleConsumer consumer = simpleConsumer(name, 1);
        AtomicInteger checks = new AtomicInteger();
        AtomicBoolean saved = new AtomicBoolean();
        long startNanos = System.nanoTime();
        // On real time a stalled host must not make the transaction longer than the broker allows.
        BooleanSupplier found = () -> {
            checks.incrementAndGet();
            return saved.get() || System.nanoTime() - startNanos > ROLLBACK_IS_FINAL.toNanos();
        };
        var grpc = PROVIDER.newProducerBuilder()
                .setClientConfiguration(endpoint(1))
                .setTopics(name)
                .setTransactionChecker(
                        message -> found.getAsBoolean() ? TransactionResolution.COMMIT : TransactionResolution.ROLLBACK)
                .build();
        clients.add(grpc);
        TransactionMQProducer classic = new TransactionMQProducer(name + "_producers");
        ClientSettings.configure(classic, broker.nameServers());
        classic.setTransactionListener(new TransactionListener() {
            @Override
            public LocalTransactionState executeLocalTransaction(
                    org.apache.rocketmq.common.message.Message message, Object argument) {
                UtilAll.sleep(LOCAL_TRANSACTION.toMillis());
                saved.set(true);
                return LocalTransactionState.COMMIT_MESSAGE;
            }

            @Override
            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                return found.getAsBoolean()
                        ? LocalTransactionState.COMMIT_MESSAGE
                        : LocalTransactionState.ROLLBACK_MESSAGE;
            }
        });
        classic.start();
        clients.add(classic::shutdown);

        Transaction transaction = grpc.beginTransaction();
        grpc.send(
                PROVIDER.newMessageBuilder()
                        .setTopic(name)
                        .setBody("grpc".getBytes(UTF_8))
                        .build(),
                transaction);
        classic.sendMessageInTransaction(
                new org.apache.rocketmq.common.message.Message(name, "classic".getBytes(UTF_8)), null);
        transaction.commit();
        assertThat(Fixture.bodies(Fixture.receive(consumer, 2, Fixture.LONG)))
                .containsExactlyInAnyOrder("classic", "grpc");
        return checks.get();
    }

    private void createWithEarlierMessage(String topic) throws InterruptedException {
        client.admin().createTopic(topic, 1, TopicSettings.defaults());
        producer.send(Message.builder(topic).body("earlier").build());
        Thread.sleep(2_000); // a classic consumer's start time is in whole seconds
    }

    private SimpleConsumer simpleConsumer(String name, int node) throws Exception {
        SimpleConsumer consumer = PROVIDER.newSimpleConsumerBuilder()
                .setClientConfiguration(endpoint(node))
                .setConsumerGroup(name)
                .setAwaitDuration(Duration.ofSeconds(1))
                .setSubscriptionExpressions(Map.of(name, FilterExpression.SUB_ALL))
                .build();
        clients.add(consumer);
        return consumer;
    }

    private ClientConfiguration endpoint(int node) {
        return ClientSettings.grpc(broker.values("grpc").get(node - 1)).build();
    }

    @Override
    public void close() throws Exception {
        Fixture.closeTogether(clients);
    }
}
