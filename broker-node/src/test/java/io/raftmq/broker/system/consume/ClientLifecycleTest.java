package io.raftmq.broker.system.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SingleNode;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.StreamConsumer;
import io.raftmq.client.StreamConsumerOptions;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.InitProducerRequest;
import io.raftmq.client.wire.proto.InitProducerResponse;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.client.wire.proto.ReceiveResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Clients start and close while topics appear, grow and go. */
@Tag("cluster")
@Timeout(180)
class ClientLifecycleTest {
    private static final Duration LEASE = Duration.ofMinutes(1);

    @SuppressWarnings("NullAway.Init")
    private static SingleNode node;

    private final RaftMqClient client = RaftMqClient.connect(address(node));
    /** Shares no routes with the consumers' client. */
    private final RaftMqClient other = RaftMqClient.connect(address(node));

    private final Producer producer = other.producer();
    private final Set<String> seen = ConcurrentHashMap.newKeySet();

    @BeforeAll
    static void startNode(@TempDir Path dir) throws Exception {
        node = SingleNode.start(Nodes.config(1, dir, Map.of()));
    }

    @AfterAll
    static void stopNode() throws Exception {
        node.close();
    }

    @AfterEach
    void closeClients() {
        client.close();
        other.close();
    }

    private static String address(SingleNode of) {
        return "127.0.0.1:" + of.node.clientPort();
    }

    private void create(String topic, int partitions) {
        other.admin().createTopic(topic, partitions, TopicSettings.defaults());
    }

    private void send(String topic, int partition, String body) {
        producer.send(Message.builder(topic).partition(partition).body(body).build());
    }

    private PushConsumer consumer(RaftMqClient of, PushMode mode, String group, String... topics) {
        PushConsumerOptions.Builder options = PushConsumerOptions.builder(group);
        List.of(topics).forEach(options::subscribe);
        return of.pushConsumer(
                (mode == PushMode.BROADCAST ? options.broadcast("one") : options.mode(mode)).build(), message -> {
                    seen.add(message.bodyAsString());
                    return ConsumeResult.SUCCESS;
                });
    }

    private void awaitExactly(String... bodies) throws Exception {
        Nodes.await("all of " + List.of(bodies), () -> seen.containsAll(List.of(bodies)));
        assertThat(seen).containsExactlyInAnyOrder(bodies);
    }

    @ParameterizedTest
    @EnumSource
    void everythingSentAfterStartArrivesWhileTopicsAppearGrowAndGo(PushMode mode) throws Exception {
        String topic = "grows-" + mode;
        String later = "later-" + mode;
        create(topic, 2);
        send(topic, 0, "before");
        consumer(client, mode, "g-" + mode, topic, later).start();
        send(topic, 0, "a");
        send(topic, 1, "b");

        create(later, 1);
        send(later, 0, "new topic");
        other.admin().alterTopic(topic, 3, TopicSettings.defaults());
        send(topic, 2, "new partition");
        awaitExactly("a", "b", "new topic", "new partition");

        other.admin().deleteTopic(later);
        send(topic, 0, "c");
        awaitExactly("a", "b", "new topic", "new partition", "c");
    }

    @Test
    void everythingSentAfterTheFirstPollOrReceiveArrives() throws Exception {
        create("polled", 2);
        send("polled", 0, "before");
        SimpleConsumer simple = client.simpleConsumer(
                SimpleConsumerOptions.builder("simple").subscribe("polled").build());
        StreamConsumer stream = client.streamConsumer(
                StreamConsumerOptions.builder("stream").subscribe("polled").build());
        assertThat(simple.receive(10, LEASE, Duration.ZERO)).isEmpty();
        assertThat(stream.poll(Duration.ZERO)).isEmpty();
        send("polled", 0, "a");
        send("polled", 1, "b");
        other.admin().alterTopic("polled", 3, TopicSettings.defaults());
        send("polled", 2, "c");

        List<MessageView> received = new ArrayList<>();
        List<MessageView> polled = new ArrayList<>();
        Nodes.await("three messages each", () -> {
            received.addAll(simple.receive(10, LEASE, Duration.ZERO));
            polled.addAll(stream.poll(Duration.ofMillis(50)));
            return received.size() >= 3 && polled.size() >= 3;
        });
        assertThat(received).extracting(MessageView::bodyAsString).containsExactlyInAnyOrder("a", "b", "c");
        assertThat(polled).extracting(MessageView::bodyAsString).containsExactlyInAnyOrder("a", "b", "c");
    }

    /** As for a partition that had no leader while its consumer started. */
    @Test
    void aFirstReceiveThatComesLateBeginsAtTheConsumersStart() throws Exception {
        long uid = node.createTopic("late");
        long start = System.currentTimeMillis();
        send("late", 0, "after the start");
        try (WireProbe probe = new WireProbe(node.node.clientPort())) {
            ReceiveRequest request = ReceiveRequest.newBuilder()
                    .setGroup("late")
                    .setTopicUid(uid)
                    .setMaxMessages(10)
                    .setStart(io.raftmq.client.wire.proto.StartFrom.START_LATEST)
                    .setStartTimeMs(start - 1_000)
                    .build();
            assertThat(probe.ask(ApiKey.RECEIVE, request)
                            .as(ReceiveResponse.parser())
                            .getLeasesList())
                    .hasSize(1);
        }
    }

    @Test
    void aDeletedTopicDoesNotHideTheDeadLettersOfTheOthers() {
        create("gone", 1);
        create("kept", 1);
        send("kept", 0, "bad");
        try (SimpleConsumer consumer = client.simpleConsumer(SimpleConsumerOptions.builder("two")
                .subscribe("gone")
                .subscribe("kept")
                .startFrom(StartFrom.earliest())
                .build())) {
            consumer.reject(consumer.receive(1, LEASE, LEASE).get(0), "bad");
        }
        other.admin().deleteTopic("gone");
        assertThat(other.admin().resendDeadLetters("two", DeadLetterFilter.all()))
                .isEqualTo(1);
        assertThat(other.admin().cloneGroup("two", "copy")).hasSize(1);
    }

    @Test
    void aListenerCanSendUntilItsConsumerIsClosed() throws Exception {
        create("in", 1);
        create("out", 1);
        List<Producer> producers = List.of(client.producer(), client.producer(), client.producer(), client.producer());
        CompletableFuture<Void> listening = new CompletableFuture<>();
        CompletableFuture<Void> closing = new CompletableFuture<>();
        PushConsumer consumer = client.pushConsumer(
                PushConsumerOptions.builder("forward")
                        .subscribe("in")
                        .closeTimeout(LEASE)
                        .build(),
                message -> {
                    listening.complete(null);
                    closing.join();
                    producers.forEach(each -> each.send(Message.of("out", message.body())));
                    client.producer().send(Message.of("out", message.body()));
                    return ConsumeResult.SUCCESS;
                });
        consumer.start();
        send("in", 0, "m");
        listening.join();
        Thread closer = new Thread(client::close);
        closer.start();
        Nodes.await("close waits for the listener", () -> closer.getState() == Thread.State.TIMED_WAITING);
        closing.complete(null);
        closer.join();
        assertThat(consumer.stats().succeeded()).isEqualTo(1);
    }

    @Test
    void withoutAutomaticCreationOnlyTheOptionOrAnEarlierSubscriptionWaits(@TempDir Path dir) throws Exception {
        try (SingleNode strict = SingleNode.start(Nodes.config(1, dir, Map.of("topic.auto-create", "false")));
                RaftMqClient plain = RaftMqClient.connect(address(strict));
                RaftMqClient waiting = RaftMqClient.connect(ClientOptions.builder(address(strict))
                        .waitForTopics(true)
                        .build())) {
            long uid = strict.createTopic("there");
            assertThatThrownBy(consumer(plain, PushMode.SHARED, "g", "there", "t")::start)
                    .isInstanceOfSatisfying(
                            RaftMqException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.UNKNOWN_TOPIC));
            consumer(waiting, PushMode.SHARED, "g", "there", "t").start();
            consumer(plain, PushMode.SHARED, "g", "there", "t").start();
            strict.createTopic("t");
            plain.producer().send(Message.builder("t").body("first").build());
            awaitExactly("first");

            // Two clusters begin their ids far apart, which protects clients that do not check cluster ids.
            assertThat(Math.abs(uid - node.createTopic("ids"))).isGreaterThan(100);
            assertThat(Math.abs(producerId(strict) - producerId(node))).isGreaterThan(100);
        }
    }

    private static long producerId(SingleNode of) throws Exception {
        try (WireProbe probe = new WireProbe(of.node.clientPort())) {
            return probe.ask(ApiKey.INIT_PRODUCER, InitProducerRequest.getDefaultInstance())
                    .as(InitProducerResponse.parser())
                    .getProducerId();
        }
    }
}
