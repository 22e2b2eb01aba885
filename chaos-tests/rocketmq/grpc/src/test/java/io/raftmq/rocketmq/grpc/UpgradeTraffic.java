package io.raftmq.rocketmq.grpc;

import static io.raftmq.rocketmq.grpc.Fixture.PROVIDER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.Loops;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;

/** A producer and a group each of a release's native client and of RocketMQ's two, on one topic. A tenth of the first deliveries fail. */
final class UpgradeTraffic implements AutoCloseable {
    static final String TOPIC = "orders";
    static final List<String> CLIENTS = List.of("native", "classic", "grpc");

    /** By default the load leaves CPU time for a starting node on two cores. */
    private static final int PAUSE_MS = 1_000 / Integer.getInteger("chaos.pace", 4);

    /** Includes a message that fails. */
    private static final int PROGRESS = 10;

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<Delivery> failed = ConcurrentHashMap.newKeySet();
    private final Set<Delivery> processed = ConcurrentHashMap.newKeySet();
    private final Map<String, Exception> lastErrors = new ConcurrentHashMap<>();
    private final Deque<AutoCloseable> clients = new ArrayDeque<>();
    private final Loops sends = new Loops();
    private final Loops receives = new Loops();

    private record Delivery(String group, String body) {}

    void start(Broker broker, Path releasedJars) throws Exception {
        startGrpc(broker); // first, since its group starts at the end of the topic
        startClassic(broker);
        startNative(broker, releasedJars);
    }

    /** Waits until every producer has sent more, and every group has processed more. */
    void awaitProgress() throws Exception {
        List<Long> sentBefore = CLIENTS.stream().map(this::sentBy).toList();
        List<Long> doneBefore = CLIENTS.stream().map(this::processedBy).toList();
        for (String client : CLIENTS) {
            long sent = sentBefore.get(CLIENTS.indexOf(client));
            long done = doneBefore.get(CLIENTS.indexOf(client));
            try {
                Fixture.await(
                        "progress of " + client,
                        () -> sentBy(client) > sent + PROGRESS && processedBy(client) > done + PROGRESS);
            } catch (AssertionError stalled) {
                lastErrors.values().forEach(stalled::addSuppressed);
                throw stalled;
            }
        }
    }

    /** Stops the producers, and waits until every group has processed every acknowledged message. */
    void drain() throws Exception {
        sends.close();
        assertThat(lastErrors).as("the native producer retries by itself").doesNotContainKey("native");
        for (String group : CLIENTS) {
            for (String body : acknowledged) {
                Delivery owed = new Delivery(group, body);
                Fixture.await(owed.toString(), () -> processed.contains(owed));
            }
        }
        System.out.printf(
                "acknowledged=%d processed=%d retried=%d%n", acknowledged.size(), processed.size(), failed.size());
    }

    private long sentBy(String client) {
        return acknowledged.stream().filter(body -> body.startsWith(client)).count();
    }

    private long processedBy(String group) {
        return processed.stream()
                .filter(delivery -> delivery.group().equals(group))
                .count();
    }

    private boolean process(String group, String body) {
        Delivery delivery = new Delivery(group, body);
        if (body.endsWith("0") && failed.add(delivery)) {
            return false;
        }
        processed.add(delivery);
        return true;
    }

    private interface Sender {
        void send(String body) throws Exception;
    }

    private void keepSending(String client, Sender sender) {
        repeat(sends, client, count -> {
            sender.send(client + "-" + count);
            acknowledged.add(client + "-" + count);
        });
    }

    /** A call may fail while its node restarts. */
    private void repeat(Loops loops, String name, Loops.Step step) {
        loops.add(PAUSE_MS, count -> {
            try {
                step.run(count);
            } catch (Exception e) {
                lastErrors.put(name, e);
            }
        });
    }

    private void startGrpc(Broker broker) throws Exception {
        var configuration = ClientConfiguration.newBuilder()
                .setEndpoints(String.join(";", broker.values("grpc")))
                .enableSsl(false)
                .setRequestTimeout(Duration.ofSeconds(30))
                .build();
        var consumer = PROVIDER.newSimpleConsumerBuilder()
                .setClientConfiguration(configuration)
                .setConsumerGroup("grpc")
                .setAwaitDuration(Duration.ofSeconds(1))
                .setSubscriptionExpressions(Map.of(TOPIC, FilterExpression.SUB_ALL))
                .build();
        clients.push(consumer);
        repeat(receives, "grpc consumer", count -> {
            for (var message : consumer.receive(128, Duration.ofSeconds(5))) {
                if (process("grpc", Fixture.body(message))) {
                    var unused = consumer.ackAsync(message); // a lost ack only repeats the message
                }
            }
        });
        var producer = PROVIDER.newProducerBuilder()
                .setClientConfiguration(configuration)
                .setTopics(TOPIC)
                .build();
        clients.push(producer);
        keepSending(
                "grpc",
                body -> producer.send(PROVIDER.newMessageBuilder()
                        .setTopic(TOPIC)
                        .setBody(body.getBytes(UTF_8))
                        .build()));
    }

    private void startClassic(Broker broker) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("classic");
        DefaultMQProducer producer = new DefaultMQProducer("classic_producers");
        for (var client : List.of(consumer, producer)) {
            client.setNamesrvAddr(broker.nameServers());
            client.setMqClientApiTimeout(30_000);
            client.setPollNameServerInterval(1_000);
            client.setHeartbeatBrokerInterval(1_000);
        }
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(TOPIC, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            context.setDelayLevelWhenNextConsume(1);
            return process("classic", new String(messages.get(0).getBody(), UTF_8))
                    ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                    : ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        consumer.start();
        clients.push(consumer::shutdown);
        producer.start();
        clients.push(producer::shutdown);
        keepSending("classic", body -> producer.send(new Message(TOPIC, body.getBytes(UTF_8))));
    }

    @SuppressWarnings("unchecked") // ReleasedApplication, from another class loader
    private void startNative(Broker broker, Path releasedJars) throws Exception {
        List<URL> classPath = new ArrayList<>();
        try (var jars = Files.newDirectoryStream(releasedJars, "*.jar")) {
            for (Path jar : jars) {
                classPath.add(jar.toUri().toURL());
            }
        }
        classPath.add(
                ReleasedApplication.class.getProtectionDomain().getCodeSource().getLocation());
        Object application = new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())
                .loadClass(ReleasedApplication.class.getName())
                .getConstructors()[0]
                .newInstance(broker.bootstrap(), TOPIC, "native", (Predicate<String>) body -> process("native", body));
        clients.push((AutoCloseable) application);
        keepSending("native", ((Consumer<String>) application)::accept);
    }

    @Override
    public void close() throws Exception {
        sends.close();
        receives.close();
        for (AutoCloseable client : clients) {
            client.close();
        }
    }
}
