package io.raftmq.broker.system.remoting;

import static io.raftmq.broker.NodeInternals.apiOf;
import static io.raftmq.broker.NodeInternals.rocketMqOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.ClassicMember;
import io.raftmq.broker.fixture.GrpcProbe;
import io.raftmq.broker.fixture.GrpcRequests;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.fixture.SharedCluster;
import io.raftmq.broker.gateway.grpc.codec.ProtoTimes;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.ReceiveMessageResponse;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.TrimPartitionRequest;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Partition;
import io.raftmq.simulation.Simulation;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the work for new topics, new groups and idle consumers, and checks what a slow start may not break. */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WorkCountsTest {
    private static final int QUERY_OFFSET = 14;
    private static final int MAX_OFFSET = 30;
    private static final int MIN_OFFSET = 31;
    private static final int HEARTBEAT = 34;
    private static final int ROUTE = 105;
    private static final int LITE_PULL = 361;

    @RegisterExtension
    static final SharedCluster cluster =
            new SharedCluster(3, Map.of("grpc.port", "0", "rocketmq.namesrv.port", "0", "rocketmq.broker.port", "0"));

    private final String topic = cluster.name("orders");
    private final String group = cluster.name("billing");

    @BeforeEach
    void needsVirtualTime() {
        assumeTrue(Simulation.isActive());
    }

    @Test
    @Order(0) // the trims of other partitions would count as writes
    void newReplicasShareTheirFsyncsAndElectAtTheFirstAttempt() throws Exception {
        Thread.sleep(1_000);
        double writes = cluster.metric("raftmq_log_write_seconds_count");
        double logFsyncs = cluster.metric("raftmq_log_fsyncs_total");

        long uid = cluster.createTopic(topic, 6);

        awaitReported(uid);
        // The time since the creation would include the wait for the metadata, which other entries can lengthen.
        List<Duration> elections = cluster.running().stream()
                .flatMap(node -> node.view().counters().elections().last().stream())
                .filter(won -> won.partition().topicUid() == uid)
                .map(won -> Duration.ofNanos(won.nanos()))
                .toList();
        double voteFsyncs = cluster.metric("raftmq_log_write_seconds_count")
                - writes
                - (cluster.metric("raftmq_log_fsyncs_total") - logFsyncs);
        assertSoftly(softly -> {
            softly.assertThat(voteFsyncs).as("one for each node").isLessThanOrEqualTo(3);
            softly.assertThat(elections)
                    .as("a refused candidate waits 100 ms")
                    .hasSize(6)
                    .allMatch(time -> time.toMillis() < 100);
        });
        assertThat(partitions(uid)).allSatisfy(partition -> {
            assertThat(partition.term()).isEqualTo(1);
            assertThat(partition.leader()).isEqualTo(partition.replicas().get(0).node());
        });
    }

    @Test
    void aBurstOfNewGroupsTakesAFewMetadataEntriesAndNoRetryTopic() throws Exception {
        awaitReported(cluster.createTopic(topic, 1));
        MetadataImage before = image();
        String consumers = IntStream.range(0, 100)
                .mapToObj(i -> "{'groupName':'%s-%d','subscriptionDataSet':[{'topic':'%s'},{'topic':'%%RETRY%%%s-%d'}]}"
                        .formatted(group, i, topic, group, i))
                .collect(Collectors.joining(","));
        try (ClassicMember client = new ClassicMember(cluster.node(2), "a", group, topic)) {
            client.ask(HEARTBEAT, Map.of(), "{'clientID':'a','consumerDataSet':[" + consumers + "]}");
            Nodes.await(
                    "all groups",
                    () -> image().groups().size() == before.groups().size() + 100);
            assertThat(image().index() - before.index()).isLessThanOrEqualTo(8);
            assertThat(image().topics()).hasSameSizeAs(before.topics());
        }
    }

    @Test
    void anIdleConsumersCommitsStayAtItsGateway() throws Exception {
        long uid = cluster.createTopic(topic, 1);
        cluster.produce(uid, 0);
        int gateway = cluster.leaderOf(uid) % 3 + 1;
        try (ClassicMember member = new ClassicMember(cluster.node(gateway), "a", group, topic).join();
                ClassicMember tool = new ClassicMember(cluster.node(gateway), "tool", group, topic)) {
            commitEveryFiveSeconds(member, 1, 3);
            double before = requests("CLASSIC_QUEUE");
            commitEveryFiveSeconds(member, 1, 8);
            assertThat(requests("CLASSIC_QUEUE")).isEqualTo(before);

            tool.ask(15, Map.of("commitOffset", "0"), "");
            Thread.sleep(2_000);
            commitEveryFiveSeconds(member, 1, 1);
            assertThat(tool.committed()).as("the same commit, after a change").isEqualTo(1);

            cluster.produce(uid, 1);
            commitEveryFiveSeconds(member, 1, 2);
            before = requests("CLASSIC_QUEUE");
            commitEveryFiveSeconds(member, 1, 1);
            assertThat(requests("CLASSIC_QUEUE"))
                    .as("of a consumer that is stuck")
                    .isGreaterThan(before);
        }
    }

    @Test
    void anIdleGrpcConsumerAsksEachPartitionOnceInTwentySeconds() throws Exception {
        long uid = cluster.createTopic(topic, 4);
        awaitReported(uid);
        var receive = new GrpcRequests(topic, group).receive();
        try (GrpcProbe grpc = new GrpcProbe(cluster.node(1), null)) {
            grpc.open(
                            "ReceiveMessage",
                            receive.setLongPollingTimeout(ProtoTimes.duration(7_000))
                                    .build())
                    .end();
            double before = requests("RECEIVE");
            for (int i = 0; i < 6; i++) {
                grpc.open("ReceiveMessage", receive.build()).end();
            }
            assertThat(requests("RECEIVE") - before).isEqualTo(2 * 4);

            GrpcProbe.Call waiting = grpc.open("ReceiveMessage", receive.build());
            assertThat(grpc.code("SendMessage", new GrpcRequests(topic, group).send(message -> message)))
                    .isEqualTo(Code.OK);
            long sent = System.nanoTime();
            waiting.end();
            assertThat(Duration.ofNanos(System.nanoTime() - sent)).isLessThan(Duration.ofMillis(100));
            int messages = 0;
            for (byte[] response : waiting.responses) {
                messages += ReceiveMessageResponse.parseFrom(response).hasMessage() ? 1 : 0;
            }
            assertThat(messages).isOne();
        }
    }

    /** After "not found" it would ask for the end, and skip what has arrived between the two requests. */
    @Test
    void aPullConsumerIsGivenTheStartOfAnEmptyQueue() throws Exception {
        awaitReported(cluster.createTopic(topic, 1));
        try (ClassicMember lite = new ClassicMember(cluster.node(1), "a", group, topic).join("CONSUME_ACTIVELY")) {
            Command offset = lite.ask(QUERY_OFFSET, Map.of(), "");
            assertThat(offset.code()).isEqualTo(ResponseCode.SUCCESS);
            assertThat(offset.number("offset")).isZero();
        }
    }

    @Test
    void aLitePullConsumerThatSubscribedBeforeItsTopicGetsAllThatIsLeft() throws Exception {
        try (ClassicMember lite = new ClassicMember(cluster.node(1), "a", group, topic).join("CONSUME_ACTIVELY")) {
            Nodes.await("the group", () -> image().group(group).isPresent());
            long uid = cluster.createTopic(topic, 1);
            cluster.produce(uid, 0);
            cluster.produce(uid, 1);
            var trim = TrimPartitionRequest.newBuilder().setTopicUid(uid).setBeforeOffset(1);
            cluster.askLeader(uid, ApiKey.TRIM_PARTITION, trim.build(), new byte[0], reply -> !reply.failed());

            Command offset = lite.ask(QUERY_OFFSET, Map.of(), "");
            assertThat(offset.code()).isEqualTo(ResponseCode.SUCCESS);
            assertThat(offset.number("offset")).isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBroadcastingLitePullConsumerGoesBackToItsSubscriptionUnlessItSeeks(boolean seeks) throws Exception {
        long uid = cluster.createTopic(topic, 1);
        try (ClassicMember lite = new ClassicMember(cluster.node(1), "a", group, topic)) {
            lite.ask(
                    HEARTBEAT,
                    Map.of(),
                    ("{'clientID':'a','consumerDataSet':[{'groupName':'%s','consumeType':'CONSUME_ACTIVELY','messageModel':'BROADCASTING',"
                                    + "'consumeFromWhere':'CONSUME_FROM_LAST_OFFSET','subscriptionDataSet':[{'topic':'%s'}]}]}")
                            .formatted(group, topic));
            Thread.sleep(500);
            cluster.produce(uid, 0);
            if (seeks) {
                lite.ask(MIN_OFFSET, Map.of(), "");
            }
            String end = lite.ask(MAX_OFFSET, Map.of(), "").text("offset");

            Command pulled = lite.ask(LITE_PULL, Map.of("queueOffset", end, "maxMsgNums", "1", "sysFlag", "20"), "");
            assertThat(pulled.number("nextBeginOffset")).isEqualTo(seeks ? 1 : 0);
        }
    }

    /** A consumer's start fails if this request times out, but not after an error. */
    @Test
    @Order(Integer.MAX_VALUE) // the cluster's timeouts stay longer afterwards
    void aNodeWhoseMetadataLagsRefusesARouteBeforeTheClientGivesUp() throws Exception {
        cluster.createTopic(topic, 1);
        Thread.sleep(1_000);
        int leader = cluster.metaLeader();
        int slow = leader % 3 + 1;
        try (RemotingProbe client =
                new RemotingProbe(rocketMqOf(cluster.node(slow)).nameServerAddress(), null)) {
            cluster.host(slow).slowFsync(Duration.ofMillis(2_900));
            try (ClassicMember member = new ClassicMember(cluster.node(slow % 3 + 1), "a", group, topic).join()) {
                Nodes.await("the group's registration", () -> knowsGroup(leader));
                assertThat(knowsGroup(slow)).as("it waits for that disk").isFalse();
                long start = System.nanoTime();
                Command route = client.ask(new RemotingRequests("later", group, "a", 1).of(ROUTE));

                assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofMillis(2_500));
                assertThat(route.code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
            }
        } finally {
            cluster.host(slow).heal();
        }
    }

    private boolean knowsGroup(int node) {
        return apiOf(cluster.node(node)).image().group(group).isPresent();
    }

    private static void commitEveryFiveSeconds(ClassicMember member, long offset, int times) throws Exception {
        for (int i = 0; i < times; i++) {
            member.join().commitOneWay(offset);
            Thread.sleep(5_000);
        }
    }

    private static MetadataImage image() {
        return apiOf(cluster.node(1)).image();
    }

    private static List<Partition> partitions(long uid) {
        return image().partitions().values().stream()
                .filter(partition -> partition.id().topicUid() == uid)
                .toList();
    }

    private static void awaitReported(long uid) throws Exception {
        Nodes.await(
                "the leaders' reports",
                () -> !partitions(uid).isEmpty() && partitions(uid).stream().allMatch(each -> each.term() > 0));
    }

    /** Those that the front ends have finished. */
    private static double requests(String api) throws IOException {
        String series = "raftmq_request_seconds_count{api=\"" + api + "\"} ";
        double sum = 0;
        for (BrokerNode node : cluster.running()) {
            try (InputStream in = URI.create("http://127.0.0.1:" + node.httpPort() + "/metrics")
                    .toURL()
                    .openStream()) {
                sum += new String(in.readAllBytes(), UTF_8)
                        .lines()
                        .filter(line -> line.startsWith(series))
                        .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                        .sum();
            }
        }
        assertThat(sum).isPositive();
        return sum;
    }
}
