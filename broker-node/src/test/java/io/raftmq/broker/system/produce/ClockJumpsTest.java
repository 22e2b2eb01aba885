package io.raftmq.broker.system.produce;

import static io.raftmq.broker.NodeInternals.rocketMqOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.raftmq.broker.fixture.GrpcProbe;
import io.raftmq.broker.fixture.GrpcRequests;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Orders;
import io.raftmq.broker.fixture.QueueReader;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.fixture.TierCluster;
import io.raftmq.broker.gateway.grpc.proto.ClientType;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.MessageType;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RemotingSamples;
import io.raftmq.client.Diagnosis;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.LiteGroupSettings;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RetryPolicy;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.TransactionProducer;
import io.raftmq.client.TransactionProducerOptions;
import io.raftmq.simulation.Host;
import io.raftmq.simulation.Simulation;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cluster")
class ClockJumpsTest {
    private static final Duration YEAR = Duration.ofDays(365);
    private static final Duration DELAY = Duration.ofSeconds(10);

    @TempDir
    Path dir;

    @BeforeEach
    void needsClockFaults() {
        assumeTrue(Simulation.isActive());
    }

    @Test
    void aSingleNodeThatStartsWithADateFarAheadKeepsItsMessages() throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 1, Map.of("retention.check", "1s"));
                RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
            cluster.createTopic("orders", 1);
            try (Producer producer = client.producer(ProducerOptions.defaults())) {
                producer.send(Message.builder("orders").body("unread").build());
            }
            Instant stored = QueueReader.read(client, "orders", 1).get(0).storeTime();

            for (int start = 0; start < 2; start++) {
                restart(cluster, YEAR);
                assertThat(deleted(client)).isZero();
                Nodes.await("the finding", () -> !suspended(client).isEmpty());
                assertThat(suspended(client).get(0)).contains("1 unconsumed message,", "orders");
                Nodes.await(
                        "the console's notice",
                        () -> overview(cluster).contains("(unconsumed messages: 1, dead letters: 0)"));
                assertThat(overview(cluster)).doesNotContain("all replicas are in sync");
                assertThat(cluster.metric("raftmq_expiry_suspended_messages")).isEqualTo(1);
                assertThat(cluster.metric("raftmq_expiry_grace_seconds")).isBetween(3_500.0, 3_600.0);
            }

            restart(cluster, Duration.ZERO);
            cluster.restartWith(1, Map.of("retention.grace-period", "20s"));
            Thread.sleep(25_000);
            assertThat(suspended(client)).isEmpty();
            assertThat(QueueReader.read(client, "orders", 1).get(0).storeTime()).isEqualTo(stored);
            assertDelayHolds(client, "orders", () -> {});

            Orders.command(cluster.node(1), 0, "consume orders --group audit --count 2");
            restart(cluster, Duration.ofDays(4));
            Nodes.await(
                    "the finding for consumed messages",
                    () -> !suspended(client).isEmpty());
            assertThat(suspended(client).get(0)).contains("0 unconsumed messages, 2 consumed messages,", "orders");
            assertThat(deleted(client)).as("after an outage").isZero();
            Thread.sleep(20_000);
            assertThat(deleted(client)).isEqualTo(2);
        }
    }

    @Test
    void aTimerInANewTopicWaitsAfterAStartWithADateFarAhead() throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 1, Map.of());
                RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
            restart(cluster, YEAR);
            long uid = cluster.createTopic("orders", 1);
            try (Producer producer = client.producer()) {
                producer.send(Message.builder("orders")
                        .body("due")
                        .deliverAt(Instant.now().plus(DELAY))
                        .build());
            }
            Thread.sleep(DELAY.toMillis() - 1_000);
            assertThat(cluster.fetchAll(uid)).isEmpty();
            assertThat(client.admin().diagnose().findings())
                    .anyMatch(each -> each.check().equals("date-in-doubt"));
            Thread.sleep(2_000);
            assertThat(cluster.fetchAll(uid)).hasSize(1);
        }
    }

    @Test
    void anOperatorReleasesTheTimersOfALongOutageOnlyWithTheClocksDate() throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 1, Map.of());
                RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
            long uid = cluster.createTopic("orders", 1);
            try (Producer producer = client.producer()) {
                producer.send(Message.builder("orders")
                        .body("due")
                        .delay(Duration.ofDays(1))
                        .build());
            }
            restart(cluster, Duration.ofDays(10));
            for (int days : List.of(0, 10)) {
                assertThat(cluster.fetchAll(uid)).isEmpty();
                LocalDate date = LocalDate.now(ZoneOffset.UTC).plusDays(days);
                Orders.command(cluster.node(1), 0, "config set clock.confirmed-date=" + date);
                Thread.sleep(3_000);
            }
            assertThat(cluster.fetchAll(uid)).hasSize(1);
        }
    }

    @Test
    void anAcknowledgedSendHasConfirmedAnOutageForTheNextLeaderToo() throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 3, Map.of());
                RaftMqClient client = RaftMqClient.connect(cluster.bootstrap());
                Producer producer = client.producer()) {
            long uid = cluster.createTopic("orders", 1);
            cluster.awaitPreferredLeader(uid);
            int leader = cluster.leaderOf(uid);
            producer.send(Message.builder("orders")
                    .body("due")
                    .delay(Duration.ofDays(1))
                    .build());
            Duration outage = Duration.ofDays(10);
            shiftAll(cluster, outage);
            Thread.sleep(3_000);
            assertThat(cluster.fetchAll(uid)).isEmpty();

            Host sender = new Host("sender");
            sender.shiftClock(outage);
            sender.call(() ->
                    producer.send(Message.builder("orders").body("witness").build()));
            cluster.abort(leader);

            Thread.sleep(5_000);
            assertThat(cluster.fetchAll(uid)).hasSize(2);
        }
    }

    @Test
    void aWildcardGroupSkipsALiteTopicThatHasExpiredInASuspend() throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 1, Map.of("retention.grace-period", "0", "grpc.port", "0"));
                RaftMqClient client = RaftMqClient.connect(cluster.bootstrap());
                GrpcProbe probe = new GrpcProbe(cluster.node(1), null)) {
            cluster.createTopic("chats", 1);
            client.admin().setLiteTopics("chats", true);
            client.admin().alterTopicSettings("chats", 0, Map.of("lite-expiration", "15m"));
            client.admin()
                    .alterLiteSettings("all", LiteGroupSettings.boundTo("chats").withWildcard(true));
            GrpcRequests requests = new GrpcRequests("chats", "all");
            probe.ask("Telemetry", requests.settings(ClientType.LITE_SIMPLE_CONSUMER));
            List<String> received = new ArrayList<>();
            for (String body : List.of("first", "expired", "new")) {
                var send = requests.send(
                        ByteString.copyFromUtf8(body),
                        each -> each.setMessageType(MessageType.LITE).setLiteTopic(body));
                assertThat(probe.code("SendMessage", send)).isEqualTo(Code.OK);
                if (body.equals("expired")) {
                    cluster.host(1).shiftClock(Duration.ofMinutes(16));
                    Thread.sleep(3_000);
                    continue;
                }
                for (var message : probe.receive(requests.receive())) {
                    received.add(message.getBody().toStringUtf8());
                    probe.ask(
                            "AckMessage",
                            requests.ack(message.getSystemProperties().getReceiptHandle()));
                }
            }
            assertThat(received).containsExactly("first", "new");
        }
    }

    private static long deleted(RaftMqClient client) {
        try (PullConsumer consumer = client.pullConsumer(PullConsumerOptions.defaults())) {
            return consumer.beginningOffset(new TopicPartition("orders", 0));
        }
    }

    /** Release 0.3.0 kept no record of a node's uptime. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestartAfterIdleTimeSuspendsNothing(boolean hasRecord) throws Exception {
        Map<String, String> settings = Map.of("retention.check", "1s", "feature.level", hasRecord ? "0" : "4");
        try (TestCluster cluster = new TestCluster(dir, 1, settings)) {
            cluster.produce(cluster.createTopic("orders", 1), 0);
            Thread.sleep(90_000);
            cluster.stop(1);
            if (!hasRecord) {
                Files.delete(cluster.directory(1).resolve("uptime"));
            }
            restart(cluster, Duration.ZERO);
            assertThat(cluster.metric("raftmq_expiry_grace_seconds")).isZero();
        }
    }

    /** A power cut can leave the file empty. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theGracePeriodOutlastsALostRecordOfUptime(boolean deleted) throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 1, Map.of("retention.check", "1s"));
                RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
            cluster.produce(cluster.createTopic("orders", 1), 0);
            cluster.stop(1);
            Path uptime = Files.writeString(cluster.directory(1).resolve("uptime"), "");
            if (deleted) {
                Files.delete(uptime);
            }
            restart(cluster, Duration.ofDays(30));
            assertThat(deleted(client)).isZero();
            assertThat(cluster.metric("raftmq_expiry_grace_seconds")).isPositive();
        }
    }

    /** The month that the clocks gain must not count as idle time, whether the node ran through it or did not exist yet. */
    @ParameterizedTest
    @CsvSource({"60, true, 0", "60, false, 0", "0, true, 0", "0, false, 0", "60, true, 8", "60, false, 8", "0, false, 8"
    })
    void aStepBackThatARestartUndoesAgesNothing(int daysOfUptime, boolean stepRecorded, int hoursOfSecondStep)
            throws Exception {
        try (TestCluster cluster =
                        new TestCluster(dir, 1, Map.of("retention.check", "1s", "retention.grace-period", "10s"));
                RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
            cluster.produce(cluster.createTopic("orders", 1), 0);
            cluster.stop(1);
            Path uptime = cluster.directory(1).resolve("uptime");
            long nowMs = System.currentTimeMillis();
            String before = nowMs - Duration.ofDays(daysOfUptime).toMillis() + " " + nowMs;
            Files.writeString(uptime, before);
            cluster.start(1);
            Thread.sleep(2_000);

            cluster.host(1).shiftClock(Duration.ofDays(-30).plusHours(hoursOfSecondStep));
            Thread.sleep(10_000);
            cluster.host(1).shiftClock(Duration.ofDays(-30));
            Thread.sleep(10_000);
            cluster.stop(1);
            if (!stepRecorded) {
                Files.writeString(uptime, before);
            }
            restart(cluster, Duration.ZERO);

            Thread.sleep(15_000);
            assertThat(deleted(client)).isZero();
        }
    }

    @Test
    void aDelayTakesItsTimeWhileClocksAreSetAndLeadersChange() throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 3, Map.of("retention.check", "1s"));
                RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
            long uid = cluster.createTopic("orders", 1);
            cluster.awaitPreferredLeader(uid);
            int leader = cluster.leaderOf(uid);
            assertDelayHolds(client, "orders", () -> cluster.host(leader).shiftClock(YEAR));
            for (Duration error : List.of(YEAR.negated(), Duration.ZERO, YEAR)) {
                assertDelayHolds(client, "orders", () -> shiftAll(cluster, error));
            }
            assertDelayHolds(client, "orders", () -> cluster.abort(leader));
            assertThat(cluster.metric("raftmq_expiry_grace_seconds")).isPositive();
            assertDelayHolds(client, "orders", () -> shiftAll(cluster, Duration.ZERO));
            assertThat(cluster.metric("raftmq_expiry_grace_seconds")).isZero();
            assertThat(QueueReader.read(client, "orders", 6))
                    .allSatisfy(message -> assertThat(Duration.between(message.bornTime(), message.storeTime()))
                            .isBetween(DELAY.minusMillis(500), DELAY.plusMillis(500)));
        }
    }

    /** The gateway follows a step at once, and the leader only after it has confirmed it. */
    @Test
    void aClassicKeyedTimerThatIsAlreadyDueFiresJustAfterAStep() throws Exception {
        try (TestCluster cluster =
                        new TestCluster(dir, 1, Map.of("rocketmq.namesrv.port", "0", "rocketmq.broker.port", "0"));
                RemotingProbe probe =
                        new RemotingProbe(rocketMqOf(cluster.node(1)).brokerAddress(), null)) {
            long uid = cluster.createTopic("orders", 1);
            cluster.produce(uid, 0);
            cluster.host(1).shiftClock(Duration.ofHours(8));
            for (String timer : List.of("TIMER_DELIVER_MS", "TIMER_DELAY_MS", "TIMER_DELAY_SEC")) {
                Command send = new RemotingRequests("orders", "shop", "client", uid)
                        .of(310, "properties", RemotingSamples.properties("raftmq.timer-key", timer, timer, "0"));
                assertThat(probe.ask(send).code()).isZero();
            }
            Thread.sleep(400);
            assertThat(cluster.fetchAll(uid)).hasSize(4);
        }
    }

    @Test
    void aDelayOfZeroOrLessEndsAtOnceThoughTheSendersClockIsAhead() throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 1, Map.of());
                RaftMqClient client = RaftMqClient.connect(cluster.bootstrap());
                Producer producer = client.producer()) {
            long uid = cluster.createTopic("orders", 1);
            Host sender = new Host("sender");
            sender.shiftClock(Duration.ofHours(8));
            for (Duration delay : List.of(Duration.ZERO, DELAY.negated())) {
                sender.call(() -> producer.send(
                        Message.builder("orders").body("due").delay(delay).build()));
            }
            Thread.sleep(400);
            assertThat(cluster.fetchAll(uid)).hasSize(2);
        }
    }

    @Test
    void leasesRetriesAndTransactionChecksTakeTheirTimeWhileTheClockIsSetBackAndCorrected() throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 1, Map.of());
                RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
            cluster.createTopic("orders", 1);
            Duration backoff = Duration.ofSeconds(1);
            client.admin().alterGroup("billing", GroupSettings.unchanged().withRetry(RetryPolicy.fixed(backoff)));
            BlockingQueue<Long> checkedMs = new LinkedBlockingQueue<>();
            try (SimpleConsumer consumer = client.simpleConsumer(SimpleConsumerOptions.builder("billing")
                            .subscribe("orders")
                            .startFrom(StartFrom.earliest())
                            .build());
                    TransactionProducer producer = client.transactionProducer(
                            TransactionProducerOptions.builder("shop")
                                    .topic("orders")
                                    .firstCheck(DELAY)
                                    .build(),
                            check -> {
                                checkedMs.add(System.currentTimeMillis());
                                return TransactionDecision.ROLLBACK;
                            })) {
                for (Duration error : List.of(YEAR.negated(), Duration.ZERO)) {
                    try (Producer plain = client.producer()) {
                        plain.send(Message.builder("orders").body("abandoned").build());
                        plain.send(Message.builder("orders").body("retried").build());
                    }
                    assertThat(consumer.receive(1, DELAY.minus(backoff), DELAY)).hasSize(1);
                    long dueMs = System.currentTimeMillis() + DELAY.toMillis();
                    consumer.retry(
                            consumer.receive(1, Duration.ofMinutes(5), DELAY).get(0), DELAY);
                    producer.begin(
                            List.of(Message.builder("orders").body("half").build()));
                    cluster.host(1).shiftClock(error);

                    for (int i = 0; i < 2; i++) {
                        consumer.ack(consumer.receive(1, DELAY, DELAY.multipliedBy(2))
                                .get(0));
                        assertThat(System.currentTimeMillis()).isBetween(dueMs - 400, dueMs + 400);
                    }
                    assertThat(checkedMs.poll(5, TimeUnit.SECONDS)).isBetween(dueMs - 400, dueMs + 1_400);
                }
            }
        }
    }

    @Test
    void archivedObjectsOutlastAJumpUntilItsGracePeriodEnds() throws Exception {
        try (TierCluster tier = TierCluster.start(
                dir, 1, Map.of("retention.check", "1s", "tier.delete.delay", "0s", "retention.grace-period", "20s"))) {
            long uid = tier.createTopic("orders", 1);
            tier.cluster().produce(uid, 0);
            tier.awaitArchived("orders");
            Path object = tier.objects("orders").get(0);

            restart(tier.cluster(), YEAR);
            Thread.sleep(5_000);
            assertThat(tier.nodes().get(0).view().tier().mayDelete()).isTrue();
            assertThat(object).exists();
            assertThat(tier.cluster().fetchAll(uid)).isEqualTo(TestCluster.bodies(1));
            Nodes.await("the object expires", () -> Files.notExists(object));
        }
    }

    private static void assertDelayHolds(RaftMqClient client, String topic, Runnable meanwhile) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (Producer producer = client.producer(ProducerOptions.defaults());
                PullConsumer consumer = client.pullConsumer(PullConsumerOptions.defaults())) {
            long end = consumer.endOffset(partition);
            producer.send(Message.builder(topic).body("due").delay(DELAY).build());
            long dueMs = System.currentTimeMillis() + DELAY.toMillis();
            meanwhile.run();
            Thread.sleep(dueMs - 400 - System.currentTimeMillis());
            assertThat(consumer.endOffset(partition)).as("not early").isEqualTo(end);
            Thread.sleep(800);
            assertThat(consumer.endOffset(partition)).as("not late").isEqualTo(end + 1);
        }
    }

    private static void shiftAll(TestCluster cluster, Duration error) {
        IntStream.rangeClosed(1, 3).forEach(node -> cluster.host(node).shiftClock(error));
    }

    /** Returns after several retention checks. */
    private static void restart(TestCluster cluster, Duration error) throws Exception {
        cluster.stop(1);
        cluster.host(1).shiftClock(error);
        cluster.start(1);
        Thread.sleep(5_000);
    }

    private static String overview(TestCluster cluster) throws IOException {
        try (InputStream in = URI.create("http://127.0.0.1:" + cluster.node(1).httpPort() + "/")
                .toURL()
                .openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static List<String> suspended(RaftMqClient client) {
        return client.admin().diagnose().findings().stream()
                .filter(finding -> finding.check().equals("expiry-suspended"))
                .map(Diagnosis.Finding::problem)
                .toList();
    }
}
