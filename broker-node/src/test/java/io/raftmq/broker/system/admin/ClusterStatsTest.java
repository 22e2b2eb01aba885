package io.raftmq.broker.system.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.monitor.stats.Backlog;
import io.raftmq.broker.monitor.stats.ClusterStats;
import io.raftmq.broker.monitor.stats.History;
import io.raftmq.broker.monitor.stats.NodeStats;
import io.raftmq.broker.monitor.stats.PartitionStats;
import io.raftmq.broker.monitor.stats.TopicStats;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.OffsetReset;
import io.raftmq.client.Producer;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.DescribeGroupRequest;
import io.raftmq.client.wire.proto.ElectionCause;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Statistics and metrics of three real nodes. The tests build on each other. */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterStatsTest {
    private static final Duration LONG = Duration.ofMinutes(10);

    @TempDir
    static Path dir;

    private static TestCluster cluster;
    private static RaftMqClient client;
    private static long orders;

    @BeforeAll
    static void start() throws Exception {
        cluster = new TestCluster(dir, 3, Map.of("rocketmq.metrics", "true"));
        client = RaftMqClient.connect("127.0.0.1:" + cluster.node(1).clientPort());
        orders = cluster.createTopic("orders", 1);
        cluster.createTopic("audit", 3);
        cluster.awaitPreferredLeader(orders);
        try (Producer producer = client.producer()) {
            for (int i = 0; i < 3; i++) {
                producer.send(
                        Message.builder("orders").body("fifo").messageGroup("a").build());
                producer.send(
                        Message.builder("audit").body("entry").partition(i).build());
            }
            for (int i = 0; i < 7; i++) {
                producer.send(Message.builder("orders").body("plain").build());
            }
            producer.send(Message.builder("orders").body("later").delay(LONG).build());
        }
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @Test
    @Order(1)
    void everyNodeShowsTopicsAndGroupsOfTheWholeCluster() throws Exception {
        SimpleConsumer billing = client.simpleConsumer(SimpleConsumerOptions.builder("billing")
                .subscribe("orders")
                .startFrom(StartFrom.earliest())
                .build());
        billing.retry(receive(billing), LONG);
        billing.ack(receive(billing));
        billing.reject(receive(billing), "invalid");
        receive(billing);
        try (PullConsumer puller = client.pullConsumer(
                PullConsumerOptions.builder().group("archive").build())) {
            puller.assignTopic("audit");
            puller.commit(Map.of(new TopicPartition("audit", 0), 1L, new TopicPartition("audit", 1), 0L));
        }

        for (int node = 1; node <= 3; node++) {
            ClusterStats stats = await(
                    node,
                    now -> now.missingNodes().isEmpty()
                            && now.isComplete()
                            && now.group("billing")
                                    .filter(group -> group.backlog().inFlight() == 1
                                            && group.backlog().ready() == 4)
                                    .isPresent()
                            && now.lag("archive", "audit")
                                    .filter(group -> group.backlog().lag() == 1)
                                    .isPresent());
            Backlog backlog = stats.group("billing").orElseThrow().backlog();
            assertThat(backlog)
                    .isEqualTo(new Backlog(
                            8, 4, 1, 1, 2, 1, 1, backlog.lagSeconds(), backlog.readySeconds(), backlog.heldSeconds()));
            assertThat(backlog.lagSeconds()).isGreaterThanOrEqualTo(backlog.readySeconds());
            assertThat(backlog.readySeconds()).isBetween(0.001, 600.0);

            TopicStats topic = stats.topic("orders").orElseThrow();
            assertThat(topic.messages()).isEqualTo(10);
            assertThat(topic.pendingTimers()).isEqualTo(1);
            assertThat(topic.bytes()).isPositive();
            PartitionStats partition = topic.partitions().get(0);
            assertThat(partition.report().getMessagesIn()).isEqualTo(11);
            assertThat(partition.report().getMessagesOut()).isEqualTo(4);
            assertThat(partition.report().getFollowersList()).hasSize(2);

            assertThat(stats.lag("unborn", "audit").orElseThrow().backlog().ready())
                    .isEqualTo(3);
            assertThat(stats.lag("billing", "no-such-topic")).isEmpty();
            assertThat(stats.node(1).orElseThrow().connections()).isPositive();
        }
    }

    @Test
    @Order(2)
    void metricsAddUpOverTheNodesAndDisappearWithTheirTopic() throws Exception {
        String billing = "{group=\"billing\",topic=\"orders\"}";
        Nodes.await("the dead letter is counted", () -> metric("raftmq_consumer_dead_lettered_total" + billing) == 1);
        assertThat(metric("raftmq_consumer_lag_messages" + billing)).isEqualTo(8);
        assertThat(metric("raftmq_consumer_lag_seconds" + billing)).isPositive();
        assertThat(metric("raftmq_consumer_messages_out_total" + billing)).isEqualTo(4);
        assertThat(metric("raftmq_topic_messages_in_total{topic=\"audit\"}")).isEqualTo(3);
        assertThat(metric("raftmq_topic_message_size_bytes_bucket{topic=\"orders\",le=\"1024.0\"}"))
                .isEqualTo(11);
        assertThat(metric("raftmq_topic_events_total{event=\"timer_scheduled\""))
                .isEqualTo(1);
        assertThat(metric("raftmq_request_seconds_count{api=\"PRODUCE\"}")).isGreaterThanOrEqualTo(14);
        assertThat(metric("raftmq_election_seconds_count")).isGreaterThanOrEqualTo(4);
        assertThat(metric("jvm_memory_used_bytes{area=\"heap\"")).isPositive();
        assertThat(metric("process_cpu_seconds_total")).isPositive();
        assertThat(metric("rocketmq_consumer_lag_messages{cluster=\"DefaultCluster\",consumer_group=\"billing\""))
                .isEqualTo(8);

        assertThat(cluster.ask(
                                ApiKey.DESCRIBE_GROUP,
                                DescribeGroupRequest.newBuilder()
                                        .setGroup("none")
                                        .build())
                        .failed())
                .isTrue();
        assertThat(metric("raftmq_request_errors_total{api=\"DESCRIBE_GROUP\"")).isPositive();

        try (PullConsumer puller = client.pullConsumer(PullConsumerOptions.builder()
                .group("copier")
                .offsetReset(OffsetReset.EARLIEST)
                .build())) {
            TopicPartition first = new TopicPartition("audit", 0);
            puller.assign(List.of(first));
            Nodes.await("a message", () -> !puller.poll(Duration.ofSeconds(1)).isEmpty());
            await(1, ClusterStats::isComplete);
            assertThat(series()).noneMatch(line -> line.contains("copier"));
            puller.commit(Map.of(first, 1L));
        }
        Nodes.await(
                "a pull consumer's delivery from before its first commit is counted",
                () -> metric("raftmq_consumer_messages_out_total{group=\"copier\"") == 1);

        client.admin().deleteTopic("audit");
        Nodes.await("its series are gone", () -> series().noneMatch(line -> line.contains("\"audit\"")));
    }

    @Test
    @Order(3)
    void namesTheCauseOfAnElectionAndTheNodeThatIsMissing() throws Exception {
        int first = cluster.leaderOf(orders);
        int second = first % 3 + 1;
        client.admin().transferLeader(new TopicPartition("orders", 0), second);
        await(first, now -> won(now, ElectionCause.ELECTION_TRANSFER, first));

        int leader = cluster.leaderOf(orders);
        int survivor = leader % 3 + 1;
        cluster.stop(leader);
        ClusterStats stats =
                await(survivor, now -> now.isComplete() && !now.missingNodes().isEmpty());
        assertThat(stats.missingNodes()).extracting(NodeStats::id).containsExactly(leader);
        assertThat(stats.group("billing").orElseThrow().backlog().lag()).isEqualTo(8);

        History history = cluster.node(survivor).view().stats().history();
        Nodes.await(
                "a sample with the lag", () -> history.group("billing").stream().anyMatch(sample -> sample.lag() == 8));
    }

    /** The sum of all nodes' series that begin with the prefix. */
    private static double metric(String prefix) throws IOException {
        return series().filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private static Stream<String> series() throws IOException {
        StringBuilder all = new StringBuilder();
        for (int node = 1; node <= 3; node++) {
            try (InputStream in = URI.create(
                            "http://127.0.0.1:" + cluster.node(node).httpPort() + "/metrics")
                    .toURL()
                    .openStream()) {
                all.append(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return all.toString().lines();
    }

    private static boolean won(ClusterStats stats, ElectionCause cause, int previous) {
        return stats.elections().stream()
                .anyMatch(each -> each.topic().equals("orders")
                        && each.report().getCause() == cause
                        && each.report().getPreviousLeader() == previous);
    }

    private static MessageView receive(SimpleConsumer consumer) {
        return consumer.receive(1, LONG, Duration.ofSeconds(30)).get(0);
    }

    private static ClusterStats await(int node, Predicate<ClusterStats> condition) throws Exception {
        ClusterStats[] last = new ClusterStats[1];
        Nodes.await("the expected statistics", () -> {
            last[0] = cluster.node(node).view().stats().freshCluster().get();
            return condition.test(last[0]);
        });
        return last[0];
    }
}
