package io.raftmq.broker.system.tier;

import static io.raftmq.broker.NodeInternals.rocketMqOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.GrpcProbe;
import io.raftmq.broker.fixture.GrpcRequests;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Popped;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.fixture.RestClient;
import io.raftmq.broker.fixture.TierCluster;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.ReceiveMessageResponse;
import io.raftmq.broker.gateway.grpc.proto.Status;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.TransactionProducer;
import io.raftmq.client.TransactionProducerOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Consumers of every protocol while the object store is down, hangs, or has lost an object. */
@Tag("cluster")
class TieredConsumersTest {
    private static final Duration LEASE = Duration.ofHours(1);
    private static final int POP = 200_050;
    private static final int EARLIEST_STORE_TIME = 32;

    private static TierCluster tier;
    private static Producer producer;
    private static RestClient http;
    private static int topics;

    private final String topic = "topic" + topics++;
    private RemotingProbe remoting;
    private GrpcProbe grpc;
    private long uid;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        tier = TierCluster.start(
                dir,
                1,
                Map.of("rocketmq.namesrv.port", "0", "rocketmq.broker.port", "0", "grpc.port", "0", "http.port", "0"));
        producer = tier.client().producer();
        http = new RestClient(tier.nodes().get(0).httpPort());
    }

    @AfterAll
    static void stop() {
        producer.close();
        tier.close();
    }

    @BeforeEach
    void connect() throws Exception {
        uid = tier.createTopic(topic, 1);
        remoting = new RemotingProbe(rocketMqOf(tier.nodes().get(0)).brokerAddress(), null);
        grpc = new GrpcProbe(tier.nodes().get(0), null);
    }

    @AfterEach
    void disconnect() throws Exception {
        tier.restoreStore();
        remoting.close();
        grpc.close();
    }

    @Test
    void anOutageMovesNoOffsetAndCostsNoAttempt() throws Exception {
        send("old");
        archive();
        tier.failStore();
        try (SimpleConsumer plain = consumer("plain", topic, "*");
                SimpleConsumer filtered = consumer("filtered", topic, "paid")) {
            awaitOutage(plain);
            awaitOutage(filtered);
            Nodes.await(
                    "HTTP reports the outage", () -> httpReceive().toString().matches("503 .*the store is down.*"));
            assertEmptyForRocketMq();
            assertThat(remoting.ask(requests("pull").of(EARLIEST_STORE_TIME)).number("timestamp"))
                    .isPositive();

            tier.restoreStore();
            expect(plain, "old", 1);
            expect(filtered, "old", 1);
            assertFirstDeliveries();
        }
    }

    @Test
    void aConsumersOtherTopicFlowsDuringAnOutage() throws Exception {
        send("old");
        archive();
        String other = topic + "other";
        tier.createTopic(other, 1);
        tier.failStore();
        try (SimpleConsumer consumer = tier.client()
                .simpleConsumer(SimpleConsumerOptions.builder(topic)
                        .subscribe(topic)
                        .subscribe(other)
                        .startFrom(StartFrom.earliest())
                        .build())) {
            awaitOutage(consumer);
            producer.send(Message.builder(other).body("new").build());
            expect(consumer, "new", 1);

            tier.restoreStore();
            expect(consumer, "old", 1);
        }
    }

    @Test
    void aHungStoreGivesEmptyResponses() throws Exception {
        send("old");
        archive();
        tier.blockStore();
        assertEmptyForRocketMq();

        tier.restoreStore();
        assertFirstDeliveries();
    }

    @Test
    void aMissingObjectIsNamedAndNeverSkipped(@TempDir Path elsewhere) throws Exception {
        send("old");
        archive();
        Path object = tier.objects(topic).get(0);
        String name = object.getFileName().toString();
        Files.move(object, elsewhere.resolve(name));
        send("new");

        Nodes.await("a pull names it", () -> String.valueOf(pull().remark()).contains(name));
        Nodes.await("a pop names it", () -> String.valueOf(pop().remark()).contains(name));
        Nodes.await("gRPC names it", () -> grpcStatus().getMessage().contains(name));
        Nodes.await("HTTP names it", () -> httpReceive().toString().matches("500 .*DAMAGED_DATA.*" + name + ".*"));

        Files.move(elsewhere.resolve(name), object);
        assertFirstDeliveries();
    }

    @Test
    void anArchivedRetryWaitsWhileNewMessagesFlowAndCanBecomeADeadLetter() throws Exception {
        send("old");
        try (SimpleConsumer consumer = consumer("workers", topic, "*");
                SimpleConsumer auditor = consumer("auditor", "%DLQ%" + topic + "workers", "*")) {
            MessageView old = expect(consumer, "old", 1);
            archive();
            tier.blockStore();
            consumer.retry(old, Duration.ZERO);
            send("new");
            consumer.retry(expect(consumer, "new", 1), Duration.ZERO);
            consumer.ack(expect(consumer, "new", 2));
            assertThat(consumer.receive(1, LEASE, Duration.ZERO)).isEmpty();

            tier.restoreStore();
            old = expect(consumer, "old", 2);
            archive();
            tier.failStore();
            consumer.reject(old, "unusable");
            awaitOutage(auditor);

            tier.restoreStore();
            expect(auditor, "old", 1);
            assertThat(tier.client().admin().resendDeadLetters(topic + "workers", DeadLetterFilter.all()))
                    .isOne();
            expect(consumer, "old", 1);
        }
    }

    @Test
    void anOldTransactionIsCheckedAndDeliveredDuringAnOutage() throws Exception {
        TransactionProducerOptions options = TransactionProducerOptions.builder("payments")
                .topic(topic)
                .firstCheck(Duration.ofMillis(300))
                .checkInterval(Duration.ofMillis(200))
                .build();
        AtomicBoolean known = new AtomicBoolean();
        try (SimpleConsumer consumer = consumer("workers", topic, "*");
                TransactionProducer transactions = tier.client()
                        .transactionProducer(
                                options,
                                check -> known.get() ? TransactionDecision.COMMIT : TransactionDecision.UNKNOWN)) {
            transactions.begin(List.of(Message.builder(topic).body("half").build()));
            String large = "x".repeat(100_000);
            send(large);
            consumer.ack(expect(consumer, large, 1));
            archive();
            tier.failStore();

            known.set(true);
            expect(consumer, "half", 1);
        }
    }

    private void assertEmptyForRocketMq() throws Exception {
        Nodes.await("an empty pop", () -> pop().code() == ResponseCode.POLLING_TIMEOUT);
        Nodes.await("an empty gRPC receive", () -> grpcStatus().getCode() == Code.MESSAGE_NOT_FOUND);
        Command[] pulled = new Command[1];
        Nodes.await("an empty pull", () -> {
            pulled[0] = pull();
            return pulled[0].code() == ResponseCode.PULL_RETRY_IMMEDIATELY;
        });
        assertThat(pulled[0].fields()).containsEntry("nextBeginOffset", "0").containsEntry("maxOffset", "1");
    }

    private void assertFirstDeliveries() throws Exception {
        Nodes.await("a pulled message", () -> pull().code() == ResponseCode.SUCCESS);
        assertThat(Popped.await(this::pop).get(0))
                .extracting(Popped::offset, Popped::reconsumeTimes)
                .containsExactly(0L, 0);
        var received =
                grpc.receive(new GrpcRequests(topic, topic + "grpc").receive()).get(0);
        assertThat(received.getBody().toStringUtf8()).isEqualTo("old");
        assertThat(received.getSystemProperties().getDeliveryAttempt()).isOne();
        RestClient.Reply reply = httpReceive();
        assertThat(reply.text("/messages/0/body")).isEqualTo("old");
        assertThat(reply.text("/messages/0/attempt")).isEqualTo("1");
    }

    private void send(String body) {
        producer.send(Message.builder(topic).tag("paid").body(body).build());
    }

    private void archive() throws Exception {
        tier.awaitArchived(topic);
        tier.evictCaches();
    }

    private SimpleConsumer consumer(String group, String from, String filter) {
        return tier.client()
                .simpleConsumer(SimpleConsumerOptions.builder(topic + group)
                        .subscribe(from, filter)
                        .startFrom(StartFrom.earliest())
                        .build());
    }

    private static void awaitOutage(SimpleConsumer consumer) throws Exception {
        Nodes.await("the outage is reported", () -> {
            try {
                assertThat(consumer.receive(1, LEASE, Duration.ZERO)).isEmpty();
                return false;
            } catch (RaftMqException e) {
                assertThat(e.retryable()).isTrue();
                return e.code() == FailureCode.BUSY && e.getMessage().contains("the store is down");
            }
        });
    }

    private static MessageView expect(SimpleConsumer consumer, String body, int attempt) {
        List<MessageView> received = consumer.receive(1, LEASE, Duration.ofMinutes(1));
        assertThat(received).extracting(MessageView::bodyAsString).containsExactly(body);
        assertThat(received.get(0).attempt()).isEqualTo(attempt);
        return received.get(0);
    }

    private RemotingRequests requests(String group) {
        return new RemotingRequests(topic, topic + group, "client", uid);
    }

    private Command pull() throws Exception {
        return remoting.ask(requests("pull").of(11));
    }

    private Command pop() throws Exception {
        return remoting.ask(requests("pop").of(POP));
    }

    private Status grpcStatus() throws Exception {
        GrpcProbe.Call call = grpc.open(
                "ReceiveMessage",
                new GrpcRequests(topic, topic + "grpc").receive().build());
        call.end();
        assertThat(call.responses).hasSize(1);
        return ReceiveMessageResponse.parseFrom(call.responses.remove()).getStatus();
    }

    private RestClient.Reply httpReceive() throws Exception {
        return http.call(
                null,
                "POST /groups/" + topic + "http/receive",
                "{'topic': '" + topic + "', 'wait': '0s', 'lease': '1h'}");
    }
}
