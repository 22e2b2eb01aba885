package io.raftmq.rocketmq.grpc;

import static io.raftmq.rocketmq.grpc.Fixture.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.raftmq.rocketmq.Broker;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.impl.MQClientAPIImpl;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageRequestMode;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Migrates from real RocketMQ servers, and judges what each group receives. Run it with {@code chaos-tests/rocketmq/reference/run migration}. */
@EnabledIfSystemProperty(named = "rocketmq.sources", matches = ".+")
@Execution(ExecutionMode.SAME_THREAD)
@SuppressWarnings("deprecation") // the producer's internals stand in for the admin tools
@Tag("realtime")
class MigrationSourceTest {
    private static final int TIMEOUT_MS = 30_000;

    private final DefaultMQProducer producer = new DefaultMQProducer("shop");
    private Broker raftMq;
    /** The command line, with its own libraries. */
    private ClassLoader tool;

    static Stream<Path> sources() {
        return Arrays.stream(System.getProperty("rocketmq.sources").split(",")).map(Path::of);
    }

    @BeforeEach
    void loadTool() throws Exception {
        List<URL> libraries = new ArrayList<>();
        try (var files = Files.newDirectoryStream(Broker.lib())) {
            for (Path file : files) {
                libraries.add(file.toUri().toURL());
            }
        }
        tool = new URLClassLoader(libraries.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    @ParameterizedTest
    @MethodSource("sources")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void nothingIsLeftBehind(Path jars, @TempDir Path dir) throws Exception {
        try (RealRocketMq source = new RealRocketMq(jars, dir);
                Broker cluster = Broker.start("migration-" + jars.getFileName(), 1)) {
            raftMq = cluster;
            source.start();
            if (source.isVersion5()) {
                source.startProxy();
            }
            startProducer();
            pullGroup();
            transactions();
            if (source.isVersion5()) {
                popGroup();

                grpcGroup();
            }
            mirror();
            assertThat(migrate("verify")).contains("RocketMQ may be switched off");
            delays(source.isVersion5());
        } finally {
            producer.shutdown();
        }
    }

    @ParameterizedTest
    @MethodSource("sources")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void liteConsumersContinue(Path jars, @TempDir Path dir) throws Exception {
        assumeFalse(jars.getFileName().toString().matches("(4|5\\.[0-4])\\..*"), "it has no lite topics");
        try (RealRocketMq source = new RealRocketMq(jars, dir);
                Broker cluster = Broker.start("lite-migration-" + jars.getFileName(), 1)) {
            raftMq = cluster;
            source.start("enableLmq=true", "enableMultiDispatch=true");
            startProducer();
            TopicConfig parent = new TopicConfig("chat", 3, 3, 6);
            parent.setAttributes(Map.of("+message.type", "LITE", "+lite.topic.expiration", "60"));
            api().createTopic(RealRocketMq.BROKER, "TBW102", parent, TIMEOUT_MS);
            SubscriptionGroupConfig group = new SubscriptionGroupConfig();
            group.setGroupName("web");
            group.setConsumeMessageOrderly(true);
            group.setAttributes(Map.of("+lite.bind.topic", "chat"));
            api().createSubscriptionGroup(RealRocketMq.BROKER, group, TIMEOUT_MS);
            source.startProxy();
            sendLite("a0", "a1", "b0", "c0");
            consumeLite(RealRocketMq.PROXY, 3, "a", "b");
            sendLite("a2", "a3", "a4", "a5", "b1");
            mirror();
            assertThat(refusal("verify")).contains("group web has not moved in topic chat");
            assertThat(migrate("group web")).contains("for grpc clients");

            assertThat(consumeLite(raftMq.values("grpc").get(0), 6, "a", "b", "c"))
                    .containsExactlyInAnyOrder("a2", "a3", "a4", "a5", "b1", "c0")
                    .containsSubsequence("a2", "a3", "a4", "a5");
            assertThat(migrate("verify")).contains("RocketMQ may be switched off");
        } finally {
            producer.shutdown();
        }
    }

    /** A body's first letter is its lite topic. The producer takes the queues in turn. */
    private void sendLite(String... bodies) throws Exception {
        for (String body : bodies) {
            Message message = message("chat", body);
            message.getProperties().put("__LITE_TOPIC", body.substring(0, 1));
            producer.send(message);
        }
    }

    private static List<String> consumeLite(String endpoint, int count, String... names) throws Exception {
        List<String> bodies = new CopyOnWriteArrayList<>();
        try (var consumer = Fixture.PROVIDER
                .newLitePushConsumerBuilder()
                .setClientConfiguration(configuration(endpoint))
                .setConsumerGroup("web")
                .bindTopic("chat")
                .setMessageListener(message -> {
                    bodies.add(Fixture.body(message));
                    return ConsumeResult.SUCCESS;
                })
                .build()) {
            for (String name : names) {
                consumer.subscribeLite(name);
            }
            await("lite messages at " + endpoint, () -> bodies.size() >= count);
        }
        return bodies;
    }

    private void pullGroup() throws Exception {
        topic("orders", 2, 2);
        topic("shrunk", 4, 2);
        topic("unreadable", 1, 2);
        send("unreadable", "any", 4);
        List<String> done = send("orders", "done", 10);
        List<String> expected = send("orders", "failed", 5);
        consume(
                RealRocketMq.NAME_SERVER,
                "billing",
                "orders",
                false,
                Stream.concat(done.stream(), expected.stream()).toList());
        expected.addAll(send("orders", "backlog", 5));
        expected.add("large".repeat(1 << 20));
        producer.send(message("orders", expected.get(10)));
        assertThat(migrate("plan"))
                .contains("keys of topic shrunk change", "12h 1d")
                .doesNotContain("keys of topic orders", "keys of topic unreadable");
        mirror();
        assertThat(refusal("verify")).contains("group billing has not moved");
        assertThat(migrate("group billing")).contains("for classic clients").doesNotContain("shrunk", "unreadable");
        await("the retries are due", () -> migrate("plan").contains("not due yet at the source: 0"));
        mirror();
        assertThat(consume(raftMq.nameServers(), "billing", "orders", false, expected))
                .hasSameSizeAs(expected);
    }

    private void transactions() throws Exception {
        Message message = message("shrunk", "half");
        message.getProperties().putAll(Map.of("TRAN_MSG", "true", "PGROUP", "shop"));
        SendResult first = producer.send(message);
        SendResult second = producer.send(message);
        producer.getDefaultMQProducerImpl()
                .endTransaction(message, second, LocalTransactionState.ROLLBACK_MESSAGE, null);
        await(
                "one transaction is open",
                () -> refusal("verify").contains("open transactions still wait at the source: 1"));
        producer.getDefaultMQProducerImpl().endTransaction(message, first, LocalTransactionState.COMMIT_MESSAGE, null);
        await("none is open", () -> migrate("plan").contains("Open transactions at the source: 0"));
    }

    private void popGroup() throws Exception {
        topic("parcels", 2, 2);
        api().setMessageRequestMode(RealRocketMq.BROKER, "parcels", "popper", MessageRequestMode.POP, 8, TIMEOUT_MS);
        List<String> done = send("parcels", "done", 10);
        List<String> expected = send("parcels", "failed", 5);
        consume(
                RealRocketMq.NAME_SERVER,
                "popper",
                "parcels",
                true,
                Stream.concat(done.stream(), expected.stream()).toList());
        expected.addAll(send("parcels", "backlog", 5));
        mirror();
        assertThat(migrate("group popper")).contains("for classic clients", "unfinished messages");
        // This client does not wait for its acks when it stops, so it may repeat others.
        assertThat(consume(raftMq.nameServers(), "popper", "parcels", true, expected))
                .containsAll(expected);
    }

    private void grpcGroup() throws Exception {
        topic("events", 2, 2);
        send("events", "done", 10);
        List<String> expected = send("events", "held", 5);
        expected.addAll(send("events", "failed", 5));
        try (SimpleConsumer consumer = grpcConsumer(RealRocketMq.PROXY)) {
            for (var message : Fixture.receive(consumer, 20, Fixture.LONG)) {
                if (Fixture.body(message).startsWith("done")) {
                    consumer.ack(message);
                } else if (Fixture.body(message).startsWith("failed")) {
                    consumer.changeInvisibleDuration(message, Duration.ofSeconds(1));
                }
            }
            assertThat(Fixture.bodies(Fixture.receive(consumer, 2, Fixture.LONG)))
                    .allMatch(body -> body.startsWith("failed"));
        }
        expected.addAll(send("events", "backlog", 5));
        mirror();
        assertThat(migrate("group shipping")).contains("for grpc clients");
        try (SimpleConsumer consumer = grpcConsumer(raftMq.values("grpc").get(0))) {
            assertThat(Fixture.bodies(Fixture.receive(consumer, 15, Fixture.LONG)))
                    .containsExactlyInAnyOrderElementsOf(expected);
            assertThat(consumer.receive(1, Fixture.LONG)).isEmpty();
        }
    }

    private void delays(boolean timers) throws Exception {
        Message tomorrow = message("orders", "tomorrow");
        tomorrow.setDelayTimeLevel(20);
        producer.send(tomorrow);
        for (int i = 0; timers && i < 2; i++) {
            Message timed = message("orders", "timed");
            timed.setDelayTimeSec(3_600);
            SendResult sent = producer.send(timed);
            if (i == 0) {
                producer.recallMessage("orders", sent.getRecallHandle());
            }
        }
        for (String command : List.of("verify", "verify --topic orders")) {
            assertThat(refusal(command)).contains("retries still wait at the source: " + (timers ? 2 : 1));
        }
        assertThat(migrate("verify --topic unreadable --json"))
                .contains("\"queue\":\"broker-a:1\",\"partition\":1,\"from\":0,\"sourceMessages\":2,\"copies\":2");
    }

    private static ClientConfiguration configuration(String endpoint) {
        return ClientConfiguration.newBuilder()
                .setEndpoints(endpoint)
                .enableSsl(false)
                .setRequestTimeout(Duration.ofMillis(TIMEOUT_MS))
                .build();
    }

    private static SimpleConsumer grpcConsumer(String endpoint) throws Exception {
        return Fixture.PROVIDER
                .newSimpleConsumerBuilder()
                .setClientConfiguration(configuration(endpoint))
                .setConsumerGroup("shipping")
                .setAwaitDuration(Duration.ofSeconds(5))
                .setSubscriptionExpressions(Map.of("events", new FilterExpression("paid")))
                .build();
    }

    /** Runs a consumer until it has seen these bodies. At the source it fails on those that say so. */
    private Set<String> consume(
            String nameServer, String group, String topic, boolean brokerAssigns, List<String> bodies)
            throws Exception {
        Set<String> seen = ConcurrentHashMap.newKeySet();
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        consumer.setNamesrvAddr(nameServer);
        consumer.setMqClientApiTimeout(TIMEOUT_MS);
        consumer.setAwaitTerminationMillisWhenShutdown(TIMEOUT_MS);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setClientRebalance(!brokerAssigns);
        consumer.subscribe(topic, "paid");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            String body = new String(messages.get(0).getBody(), UTF_8);
            seen.add(messages.get(0).getTopic().equals(topic) ? body : "wrong topic");
            return nameServer.equals(RealRocketMq.NAME_SERVER) && body.startsWith("failed")
                    ? ConsumeConcurrentlyStatus.RECONSUME_LATER
                    : ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        try {
            await(group + " at " + nameServer, () -> seen.containsAll(bodies));
        } finally {
            consumer.shutdown();
        }
        return seen;
    }

    private void startProducer() throws Exception {
        producer.setNamesrvAddr(RealRocketMq.NAME_SERVER);
        producer.setSendMsgTimeout(TIMEOUT_MS);
        producer.setMqClientApiTimeout(TIMEOUT_MS);
        producer.setMaxMessageSize(8 << 20);
        producer.start();
    }

    private MQClientAPIImpl api() {
        return producer.getDefaultMQProducerImpl().getMqClientFactory().getMQClientAPIImpl();
    }

    private void topic(String name, int readQueues, int writeQueues) throws Exception {
        api().createTopic(RealRocketMq.BROKER, "TBW102", new TopicConfig(name, readQueues, writeQueues, 6), TIMEOUT_MS);
        await(
                "a route",
                () -> api().getTopicListFromNameServer(TIMEOUT_MS)
                        .getTopicList()
                        .contains(name));
    }

    private List<String> send(String topic, String prefix, int count) throws Exception {
        List<String> bodies = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            bodies.add(prefix + i);
            producer.send(
                    message(topic, prefix + i), (queues, message, key) -> queues.get((int) key % queues.size()), i);
        }
        return bodies;
    }

    private static Message message(String topic, String body) {
        return new Message(topic, "paid", body.getBytes(UTF_8));
    }

    private void mirror() throws Exception {
        migrate("mirror --until-caught-up");
    }

    private String migrate(String words) throws Exception {
        return run(words, 0);
    }

    private String refusal(String words) throws Exception {
        return run(words, 1);
    }

    private String run(String words, int expectedStatus) throws Exception {
        String line = "migrate " + words + " --timeout 60s --from " + RealRocketMq.NAME_SERVER + " --bootstrap "
                + raftMq.bootstrap();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ClassLoader own = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(tool);
        try {
            Object status = tool.loadClass("io.raftmq.client.cli.RaftMqCli")
                    .getMethod("run", OutputStream.class, OutputStream.class, String[].class)
                    .invoke(null, out, out, line.split(" "));
            String output = out.toString(UTF_8);
            System.out.println(output);
            assertThat(status).as(output).isEqualTo(expectedStatus);
            return output;
        } finally {
            Thread.currentThread().setContextClassLoader(own);
        }
    }
}
