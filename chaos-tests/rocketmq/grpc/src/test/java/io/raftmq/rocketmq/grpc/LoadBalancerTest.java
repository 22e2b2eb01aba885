package io.raftmq.rocketmq.grpc;

import static io.raftmq.rocketmq.grpc.Fixture.PROVIDER;
import static io.raftmq.rocketmq.grpc.Fixture.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicSettings;
import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.LoadBalancer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Real clients that know only the address of HAProxy, which runs the shipped configuration. */
@Isolated
@Tag("realtime")
class LoadBalancerTest {
    private static final String TOPIC = "balanced";

    private final LoadBalancer balancer = new LoadBalancer();
    private final Deque<AutoCloseable> clients = new ArrayDeque<>();
    private final Set<String> byClassic = ConcurrentHashMap.newKeySet();
    private final Set<String> byGrpc = ConcurrentHashMap.newKeySet();
    private DefaultMQProducer classic;
    private Producer grpc;
    private SimpleConsumer receiver;

    @Test
    void clientsOutliveAFrozenNodeAndTheConsoleOutlivesTheQuorum() throws Exception {
        assumeTrue(LoadBalancer.isInstalled(), "needs HAProxy; see .ci/install-system");
        try (Broker cluster = Broker.startProcesses("balanced", 3, balancer.nodeSettings());
                balancer) {
            balancer.start(cluster);
            try (RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
                client.admin().createTopic(TOPIC, 1, TopicSettings.defaults());
            }
            int frozen;
            try {
                startClients(cluster);
                exchange("before");
                frozen = nodeWithGrpcClient(cluster);
                cluster.cluster("pause", Integer.toString(frozen));
                exchange("after");
            } finally {
                Fixture.closeTogether(clients);
            }

            cluster.cluster("kill", Integer.toString(frozen));
            cluster.cluster("kill", Integer.toString(frozen % 3 + 1));
            await(
                    "only backup servers",
                    () -> Files.readString(cluster.directory().resolve("haproxy.log"))
                            .lines()
                            .filter(line -> line.contains("Server raftmq-http/node"))
                            .reduce("", (earlier, last) -> last)
                            .contains(" 0 active"));
            await(
                    "the console without a quorum",
                    () -> balancer.get("/").orElse("").contains("The metadata group has no leader"));
        }
    }

    /** Left to itself, such a client would wait minutes for a frozen node. */
    private static int nodeWithGrpcClient(Broker cluster) throws Exception {
        AtomicInteger node = new AtomicInteger();
        try (RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
            await(
                    "a gRPC client",
                    () -> client.admin().listClients(node.updateAndGet(last -> last % 3 + 1)).stream()
                            .anyMatch(each -> each.protocol().equals("grpc")));
        }
        return node.get();
    }

    private void startClients(Broker cluster) throws Exception {
        classic = new DefaultMQProducer("balanced_producers");
        classic.setNamesrvAddr(balancer.nameServer());
        classic.setVipChannelEnabled(true);
        classic.start();
        clients.push(classic::shutdown);

        DefaultMQPushConsumer consumer = start(cluster, this::startConsumer);
        clients.push(consumer::shutdown);

        ClientConfiguration tls =
                ClientSettings.grpc(balancer.grpc()).enableSsl(true).build();
        grpc = start(
                cluster,
                () -> PROVIDER.newProducerBuilder()
                        .setClientConfiguration(tls)
                        .setTopics(TOPIC)
                        .build());
        clients.push(grpc);
        receiver = start(
                cluster,
                () -> PROVIDER.newSimpleConsumerBuilder()
                        .setClientConfiguration(tls)
                        .setConsumerGroup("balanced_grpc")
                        .setAwaitDuration(Duration.ofSeconds(1))
                        .setSubscriptionExpressions(Map.of(TOPIC, FilterExpression.SUB_ALL))
                        .build());
        clients.push(receiver);
        eventually(this::receive);
    }

    /** The balancer also cuts the connections to a node that is only slow. That fails a start, and can end a membership. */
    private DefaultMQPushConsumer startConsumer() throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("balanced_classic");
        ClientSettings.configure(consumer, balancer.nameServer());
        consumer.setHeartbeatBrokerInterval(1_000);
        consumer.setPollNameServerInterval(1_000);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(TOPIC, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.forEach(message -> byClassic.add(new String(message.getBody(), UTF_8)));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        try {
            consumer.start();
            return consumer;
        } catch (Exception e) {
            consumer.shutdown();
            throw e;
        }
    }

    /** Both consumers get what both producers send. */
    private void exchange(String round) throws Exception {
        List<String> bodies = List.of("classic " + round, "grpc " + round);
        eventually(() -> classic.send(
                new Message(TOPIC, bodies.get(0).getBytes(UTF_8)), (queues, message, key) -> queues.get(0), "key"));
        eventually(() -> grpc.send(PROVIDER.newMessageBuilder()
                .setTopic(TOPIC)
                .setBody(bodies.get(1).getBytes(UTF_8))
                .build()));
        await(bodies + " at the gRPC consumer", () -> eventually(this::receive).containsAll(bodies));
        await(bodies + " at the classic consumer", () -> byClassic.containsAll(bodies));
    }

    private Set<String> receive() throws Exception {
        for (var message : receiver.receive(8, Duration.ofSeconds(10))) {
            byGrpc.add(Fixture.body(message));
            receiver.ack(message);
        }
        return byGrpc;
    }

    /** A client's start may fail only if the balancer has taken a node out of service. */
    private static <T> T start(Broker cluster, Callable<T> client) throws Exception {
        try {
            return client.call();
        } catch (Exception e) {
            if (!Files.readString(cluster.directory().resolve("haproxy.log")).contains(" is DOWN")) {
                throw e;
            }
            return eventually(client);
        }
    }

    /** A call fails if the balancer cuts its connection. */
    private static <T> T eventually(Callable<T> call) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
        while (true) {
            try {
                return call.call();
            } catch (Exception e) {
                if (System.nanoTime() - deadline > 0) {
                    throw e;
                }
                Thread.sleep(100);
            }
        }
    }
}
