package io.raftmq.rocketmq.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.StreamConsumer;
import io.raftmq.client.StreamConsumerOptions;
import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.Loops;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;

/** A group of each protocol on one topic. Each passes its messages to a handler, and has them retried if that returns false. */
final class RetryingConsumers implements AutoCloseable {
    static final String TOPIC = "orders";
    static final List<String> LEASING = List.of("native", "grpc", "http");

    /** The first retries without end. The second has one retry, and then a dead letter. */
    static final List<String> CLASSIC = List.of("classic", "classic-strict");

    static final List<String> GROUPS =
            Stream.of(LEASING, CLASSIC, List.of("stream")).flatMap(List::stream).toList();

    private static final Duration LEASE = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(300);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Broker broker;
    private final RaftMqClient client;
    private final BiPredicate<String, String> handler;
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final Loops loops = new Loops();

    RetryingConsumers(Broker broker, RaftMqClient client, BiPredicate<String, String> handler) {
        this.broker = broker;
        this.client = client;
        this.handler = handler;
    }

    void start() throws Exception {
        classic(CLASSIC.get(0), Integer.MAX_VALUE);
        classic(CLASSIC.get(1), 1);
        grpc();
        http();
        shared("native", TOPIC, "native");
        stream();
    }

    /** Also passes each group's dead letters to the handler, as that group's. */
    void readDeadLetters() {
        LEASING.forEach(group -> shared(group + "-letters", "%DLQ%" + group, group));
        shared("classic-letters", "%DEAD%" + CLASSIC.get(1), CLASSIC.get(1));
    }

    private void classic(String group, int retries) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        ClientSettings.configure(consumer, broker.nameServers());
        consumer.setInstanceName(group + "-" + System.nanoTime());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setMaxReconsumeTimes(retries);
        consumer.setPersistConsumerOffsetInterval(200);
        consumer.subscribe(TOPIC, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            context.setDelayLevelWhenNextConsume(1);
            return handler.test(group, new String(messages.get(0).getBody(), UTF_8))
                    ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                    : ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        consumer.start();
        open.push(consumer::shutdown);
    }

    private void grpc() throws ClientException {
        SimpleConsumer consumer = Fixture.PROVIDER
                .newSimpleConsumerBuilder()
                .setClientConfiguration(
                        ClientSettings.grpc(broker.values("grpc").get(0)).build())
                .setConsumerGroup("grpc")
                .setAwaitDuration(Duration.ofSeconds(1))
                .setSubscriptionExpressions(Map.of(TOPIC, FilterExpression.SUB_ALL))
                .build();
        open.push(consumer);
        repeat(count -> {
            for (var message : consumer.receive(32, LEASE)) {
                if (handler.test("grpc", Fixture.body(message))) {
                    consumer.ack(message);
                } else {
                    consumer.changeInvisibleDuration(message, Duration.ofSeconds(1));
                }
            }
        });
    }

    private void http() {
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        repeat(count -> {
            for (JsonNode message : post(
                            http, "receive", Map.of("topic", TOPIC, "max", 32, "wait", "300ms", "lease", "5s"))
                    .path("messages")) {
                String receipt = message.get("receipt").asText();
                if (handler.test("http", message.get("body").asText())) {
                    post(http, "ack", Map.of("receipts", List.of(receipt)));
                } else {
                    post(http, "retry", Map.of("receipt", receipt));
                }
            }
        });
    }

    private JsonNode post(HttpClient http, String action, Map<String, Object> body)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://" + broker.values("http").get(0) + "/api/v1/groups/http/" + action);
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(uri)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() / 100 != 2) {
            throw new IOException(response.body());
        }
        return JSON.readTree(response.body());
    }

    private void shared(String group, String topic, String reportedAs) {
        var consumer = client.simpleConsumer(SimpleConsumerOptions.builder(group)
                .subscribe(topic)
                .startFrom(StartFrom.earliest())
                .build());
        open.push(consumer);
        repeat(count -> {
            for (var message : consumer.receive(32, LEASE, POLL)) {
                if (handler.test(reportedAs, new String(message.body(), UTF_8))) {
                    consumer.ack(message);
                } else {
                    consumer.retry(message);
                }
            }
        });
    }

    /** Reads by offset, and so commits nothing while a message keeps failing. */
    private void stream() {
        StreamConsumer consumer = client.streamConsumer(StreamConsumerOptions.builder("stream")
                .autoCommit(Duration.ZERO)
                .subscribe(TOPIC)
                .startFrom(StartFrom.earliest())
                .build());
        open.push(consumer);
        List<String> pending = new ArrayList<>();
        repeat(count -> {
            consumer.poll(POLL).forEach(message -> pending.add(new String(message.body(), UTF_8)));
            if (pending.removeIf(body -> handler.test("stream", body)) && pending.isEmpty()) {
                consumer.commit();
            }
        });
    }

    /** A call may fail while a node is killed. Its messages then return. */
    private void repeat(Loops.Step step) {
        loops.add(50, count -> {
            try {
                step.run(count);
            } catch (ClientException | IOException | RuntimeException e) {
                System.err.println("a consumer's call failed: " + e);
            }
        });
    }

    @Override
    public void close() throws Exception {
        loops.close();
        for (AutoCloseable consumer : open) {
            consumer.close();
        }
    }
}
