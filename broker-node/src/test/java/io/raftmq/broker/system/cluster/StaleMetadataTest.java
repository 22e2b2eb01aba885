package io.raftmq.broker.system.cluster;

import static io.raftmq.broker.NodeInternals.apiOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.cluster.MetadataFreshness;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.client.Admin;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicSettings;
import io.raftmq.simulation.Simulation;
import io.raftmq.store.GroupId;
import io.raftmq.store.RaftGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with a topic's only replica misses changes of the settings that would have it delete. */
@Tag("cluster")
final class StaleMetadataTest {
    private static final Duration SHORT = Duration.ofSeconds(10);
    private static final Duration LONG = Duration.ofDays(90);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itDeletesNothingUntilItHasCaughtUp(boolean restarts, @TempDir Path dir) throws Exception {
        assumeTrue(Simulation.isActive());
        try (TestCluster cluster = new TestCluster(dir, 3, Map.of("retention.check", "1s"))) {
            long uid = fill(cluster);
            int stale = cluster.leaderOf(uid);
            int other = stale % 3 + 1;
            cluster.host(stale).cutOff(cluster.host(other));
            cluster.host(stale).cutOff(cluster.host(other % 3 + 1));
            if (restarts) {
                cluster.abort(stale);
                cluster.startWithoutWaiting(stale);
            }
            Thread.sleep(SHORT.toMillis());
            Simulation.setDiskSpace(cluster.directory(stale), 100L << 30, 12L << 30);
            Thread.sleep(4_000);
            Simulation.setDiskSpace(cluster.directory(stale), 100L << 30, 60L << 30);

            try (RaftMqClient client =
                    RaftMqClient.connect("127.0.0.1:" + cluster.node(other).clientPort())) {
                Admin admin = client.admin();
                keepFor(LONG, admin);
                cluster.host(stale).heal();
                cluster.awaitReady(stale);
                assertThat(keepsMessagesAndLetter(cluster.node(stale), uid)).containsExactly(true, true);

                admin.alterTopic("orders", 1, TopicSettings.defaults().withRetentionBytes(1));
                Nodes.await(
                        "retention resumes",
                        () -> !keepsMessagesAndLetter(cluster.node(stale), uid).get(0));
            }
        }
    }

    @Test
    void aNodeThatDoesNotVoteOnTheMetadataConfirmsItToo(@TempDir Path dir) throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 1, Map.of())) {
            cluster.join(2);
            RaftGroup metadata =
                    cluster.node(2).view().store().group(GroupId.METADATA).orElseThrow();
            MetadataFreshness freshness = new MetadataFreshness(metadata::catchUp, System::nanoTime);
            assertThat(freshness.isFresh()).isFalse();
            Nodes.await("the read barrier", () -> {
                freshness.tick();
                return freshness.isFresh();
            });
            assertThat(metadata.membership().voters()).doesNotContain(metadata.self());
        }
    }

    private static long fill(TestCluster cluster) throws Exception {
        try (RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
            client.admin().createTopic("orders", 1, TopicSettings.defaults().withReplicationFactor(1));
            try (Producer producer = client.producer();
                    SimpleConsumer consumer = client.simpleConsumer(SimpleConsumerOptions.builder("billing")
                            .subscribe("orders")
                            .startFrom(StartFrom.earliest())
                            .build())) {
                for (int i = 0; i < 3; i++) {
                    producer.send(Message.builder("orders").body("order").build());
                }
                consumer.reject(consumer.receive(1, SHORT, SHORT).get(0), "invalid");
            }
            keepFor(SHORT, client.admin());
            Nodes.awaitMetadataSpread(cluster.running());
            return apiOf(cluster.node(1)).image().topic("orders").orElseThrow().uid();
        }
    }

    private static void keepFor(Duration time, Admin admin) {
        admin.alterTopic("orders", 1, TopicSettings.defaults().withRetention(time));
        admin.alterGroup("billing", GroupSettings.unchanged().withDeadLetterRetention(time));
    }

    private static List<Boolean> keepsMessagesAndLetter(BrokerNode node, long uid) throws Exception {
        CompletableFuture<List<Boolean>> kept = new CompletableFuture<>();
        node.view()
                .partitions()
                .get(new GroupId(uid, 0))
                .whileLeading(leader -> kept.complete(List.of(
                        leader.machine().logStartOffset() == 0,
                        leader.machine().deadLetters().held() == 1)));
        return kept.get(10, TimeUnit.SECONDS);
    }
}
