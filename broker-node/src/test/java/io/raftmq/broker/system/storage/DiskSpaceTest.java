package io.raftmq.broker.system.storage;

import static io.raftmq.broker.NodeInternals.apiOf;
import static io.raftmq.broker.NodeInternals.rocketMqOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.Acks;
import io.raftmq.broker.fixture.GrpcProbe;
import io.raftmq.broker.fixture.GrpcRequests;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.fixture.RestClient;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.client.Admin;
import io.raftmq.client.Diagnosis;
import io.raftmq.client.DiskFullPolicy;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SettingsChange;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes, of which some have a small {@code log.max.bytes}. */
@Tag("cluster")
class DiskSpaceTest {
    private static final int MIB = 1 << 20;

    @TempDir
    Path dir;

    private TestCluster cluster;
    private RaftMqClient client;
    private Admin admin;
    private Producer producer;
    private String evictAfter = "1h";

    private void start(String limit, Integer... small) throws Exception {
        cluster = new TestCluster(
                dir,
                3,
                id -> Map.of(
                        "log.max.bytes",
                        List.of(small).contains(id) ? limit : "none",
                        "partition.rebuild-after",
                        evictAfter,
                        "retention.check",
                        "500ms",
                        "shutdown.transfer",
                        "0s",
                        "rocketmq.namesrv.port",
                        "0",
                        "rocketmq.broker.port",
                        "0",
                        "rocketmq.drain-time",
                        "0s",
                        "grpc.port",
                        "0"));
        client = RaftMqClient.connect("127.0.0.1:" + cluster.node(3).clientPort());
        admin = client.admin();
        producer = client.producer(ProducerOptions.builder()
                .deliveryTimeout(Duration.ofSeconds(60))
                .build());
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void aFullMinorityGivesUpOnlyItsOwnCopyAndGetsItBack() throws Exception {
        evictAfter = "1s";
        start("128MiB", 1);
        createLedByNode1("orders");
        createLedByNode1("bulk");
        send("orders", 2);
        send("bulk", 110);

        Nodes.await(
                "node 1 has given up its largest replica",
                () -> !partition("bulk").replicas().contains(1)
                        && cluster.node(1).view().disk().roomBytes() > 0);
        assertThat(partition("orders").replicas()).hasSize(3);
        assertThat(findings()).contains("wait to be copied back (1)").doesNotContain("deleted");
        assertThatThrownBy(() -> admin.movePartition(new TopicPartition("bulk", 0), List.of(1, 2, 3)))
                .hasMessageMatching(".*node 1 needs .* MiB and has room for .*");
        assertThat(receive("orders", 2)).isEqualTo(2);
        assertThat(first("bulk")).isZero();
        Nodes.await("doctor names the replica", () -> findings().contains("bulk/0 needs"));

        admin.alterTopic("bulk", 0, TopicSettings.defaults().withRetentionBytes(4L * MIB));
        Nodes.await("the replica is back", () -> partition("bulk").replicas().size() == 3);
    }

    @Test
    void aFullNodeServesEveryProtocolUntilAQuorumNeedsIt() throws Exception {
        start("1GiB", 1);
        long uid = createLedByNode1("orders");
        admin.createTopic("%RETRY%g", 1, TopicSettings.defaults());
        send("%RETRY%g", 1);
        BrokerNode full = cluster.node(1);
        setThresholds(1, 1, 1);
        Nodes.await(
                "node 1 leads nothing",
                () -> full.view().disk().refusesSends()
                        && full.view().store().stats().leading() == 0
                        && partition("orders").leader() > 1);

        RestClient http = new RestClient(full.httpPort());
        try (GrpcProbe grpc = new GrpcProbe(full, null);
                RemotingProbe classic = new RemotingProbe(rocketMqOf(full).brokerAddress(), null)) {
            var byGrpc = new GrpcRequests("orders", "g").send(UnaryOperator.identity());
            var byClassic = new RemotingRequests("orders", "g", "c", uid).of(310);
            assertThat(grpc.code("SendMessage", byGrpc)).isEqualTo(Code.OK);
            assertThat(classic.ask(byClassic).code()).isZero();
            assertThat(http.call(null, "POST /topics/orders/messages", "{'body': 'a'}")
                            .status())
                    .isBetween(200, 201);

            cluster.stop(5 - partition("orders").leader());
            Nodes.await(
                    "sends are refused",
                    () -> String.valueOf(classic.ask(byClassic).remark()).contains("nearly full"));
            assertThat(grpc.code("SendMessage", byGrpc)).isEqualTo(Code.HA_NOT_AVAILABLE);
            send("%RETRY%g", 1);
            assertThat(receive("orders", 3)).isGreaterThanOrEqualTo(3);

            setThresholds(1, 85, 92);
            Nodes.await("sends are accepted again", () -> classic.ask(byClassic).code() == 0);
        }
    }

    @Test
    void aShortMajorityDeletesConsumedMessagesFirstAndCountsTheRest() throws Exception {
        start("224MiB", 1, 2);
        admin.createTopic("forever", 1, TopicSettings.defaults().withRetention(Duration.ofMillis(-1)));
        admin.createTopic("guarded", 1, TopicSettings.defaults().withDiskFullPolicy(DiskFullPolicy.REFUSE));
        for (String topic : List.of("waiting", "done", "flood", "%RETRY%guarded", "%DEAD%forever")) {
            admin.createTopic(topic, 1, TopicSettings.defaults());
        }
        receive("waiting", 0);
        receive("guarded", 0);
        send("%RETRY%guarded", 2);
        send("%DEAD%forever", 2);
        for (String topic : List.of("forever", "guarded", "waiting")) {
            send(topic, 4);
        }
        assertThat(receive("forever", 4)).isEqualTo(4);
        send("done", 100);
        try (PullConsumer reader =
                client.pullConsumer(PullConsumerOptions.builder().group("done").build())) {
            reader.assignTopic("done");
            reader.commit(Map.of(new TopicPartition("done", 0), 100L));
        }

        send("flood", 51);
        Nodes.await(
                "consumed messages are deleted",
                () -> findings().contains(" of done")
                        && !(cluster.node(1).view().disk().isShort()
                                && cluster.node(2).view().disk().isShort()));
        assertThat(first("waiting")).isZero();
        assertThat(findings()).doesNotContain("unconsumed");

        setThresholds(1, 1, 92);
        setThresholds(2, 1, 92);
        Nodes.await("the loss is reported", () -> findings().contains("waiting lost 3 of waiting"));
        assertThat(receive("waiting", 1)).isEqualTo(1);
        assertThat(receive("guarded", 4)).isEqualTo(4);
        assertThat(List.of("forever", "%RETRY%guarded", "%DEAD%forever")).allMatch(topic -> first(topic) == 0);
        Nodes.await(
                "all consumed messages but the newest are counted",
                () -> cluster.metric("raftmq_disk_deleted_messages_total{consumed=\"true\"}") == 99 + 3);
    }

    @Test
    void aCopyPausesWhenItsNodeRunsOutOfRoom() throws Exception {
        start("1GiB", 1);
        TopicPartition moved = new TopicPartition("moved", 0);
        admin.createTopic("moved", 1, TopicSettings.defaults().withReplicationFactor(1));
        admin.movePartition(moved, List.of(2));
        Nodes.await("it is on node 2", () -> partition("moved").replicas().equals(List.of(2)));
        send("moved", 70);
        admin.alterSettings(SettingsChange.setting(Map.of("partition.copy.bytes-per-second", "1MiB")));
        admin.movePartition(moved, List.of(1));
        setThresholds(1, 1, 92);
        Nodes.await("node 1 has no room", () -> cluster.node(1).view().disk().isShort());
        admin.alterSettings(SettingsChange.unsetting(Set.of("partition.copy.bytes-per-second")));

        Nodes.await("the copy is paused", () -> findings().contains("paused (1)"));
        send("moved", 1);
        assertThat(partition("moved").replicas()).containsExactly(2);

        setThresholds(1, 85, 92);
        Nodes.await("the move has ended", () -> partition("moved").replicas().equals(List.of(1)));
        assertThat(first("moved")).isZero();
    }

    @Test
    void aCatchUpPausesBeforeItCompletesAShortMajorityUnlessAQuorumNeedsIt() throws Exception {
        start("128MiB", 1);
        admin.createTopic("orders", 1, TopicSettings.defaults());
        send("orders", 1);
        setThresholds(2, 1, 100);
        cluster.stop(1);
        send("orders", 84);
        Nodes.await(
                "node 2 has measured its disk",
                () -> cluster.node(2).view().disk().isShort());

        try (BrokerNode returned = Nodes.start(Nodes.config(1, cluster.directory(1), cluster.settings(1)))) {
            Nodes.await(
                    "the catch-up is paused",
                    () -> returned.view().pressure().state().getPausedReplicas() > 0);
            assertThat(returned.view().disk().isShort()).isFalse();
            assertThat(first("orders")).isZero();

            cluster.stop(2);
            Nodes.await("it has gone on", () -> returned.view().disk().isShort());
            assertThat(receive("orders", 1)).isPositive();
        }
    }

    private long createLedByNode1(String topic) throws Exception {
        long uid = admin.createTopic(topic, 1, TopicSettings.defaults()).uid();
        admin.movePartition(new TopicPartition(topic, 0), List.of(1, 2, 3));
        Nodes.await(
                "all nodes know " + topic,
                () -> IntStream.of(1, 2, 3)
                        .allMatch(
                                id -> apiOf(cluster.node(id)).image().topic(uid).isPresent()));
        admin.transferLeader(new TopicPartition(topic, 0), 1);
        Nodes.await("node 1 leads " + topic, () -> cluster.partition(uid).getLeader() == 1);
        return uid;
    }

    private void setThresholds(int node, int trim, int refuse) {
        admin.alterSettings(new SettingsChange(
                node, Map.of("disk.trim.percent", "" + trim, "disk.refuse.percent", "" + refuse), Set.of(), true));
    }

    private void send(String topic, int mebibytes) {
        byte[] body = new byte[MIB];
        new Random(5).nextBytes(body);
        for (int i = 0; i < mebibytes; i++) {
            producer.send(Message.of(topic, body));
        }
    }

    private SimpleConsumer consumer(String topic) {
        return client.simpleConsumer(SimpleConsumerOptions.builder(topic)
                .subscribe(topic)
                .startFrom(StartFrom.earliest())
                .build());
    }

    private int receive(String topic, int atLeast) throws Exception {
        Set<Long> offsets = new HashSet<>();
        try (SimpleConsumer consumer = consumer(topic)) {
            Nodes.await(atLeast + " messages of " + topic, () -> {
                for (MessageView message : consumer.receive(16, Duration.ofSeconds(30), Duration.ofSeconds(1))) {
                    if (Acks.taken(consumer, List.of(message))) {
                        offsets.add(message.offset());
                    }
                }
                return offsets.size() >= atLeast;
            });
        }
        return offsets.size();
    }

    private long first(String topic) {
        try (PullConsumer reader = client.pullConsumer(PullConsumerOptions.defaults())) {
            return reader.beginningOffset(new TopicPartition(topic, 0));
        }
    }

    private TopicDescription.Partition partition(String topic) {
        return admin.describeTopic(topic).orElseThrow().partitions().get(0);
    }

    private String findings() {
        return admin.diagnose().findings().stream()
                .map(Diagnosis.Finding::problem)
                .collect(Collectors.joining("\n"));
    }
}
