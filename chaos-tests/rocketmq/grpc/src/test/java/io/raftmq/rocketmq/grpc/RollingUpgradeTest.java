package io.raftmq.rocketmq.grpc;

import static io.raftmq.rocketmq.grpc.Fixture.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.chaos.release.ReleaseBuild;
import io.raftmq.client.Admin;
import io.raftmq.client.ClusterSettings;
import io.raftmq.client.FailureCode;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.RetryPolicy;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.grpc.UpgradePrograms.NewGroup;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Upgrades a cluster from the last release's jars under load, as the manual describes. The seed chooses the order of the nodes. */
@Tag("faults")
@Isolated
class RollingUpgradeTest {
    private static final int PARTITIONS = 3;
    private static final ClusterSettings NEW_LEVEL =
            new ClusterSettings(ReleaseBuild.CURRENT_FEATURE_LEVEL, null, null);

    /** Twice the number of Raft groups: the partitions, the classic group's retry topic, two programs' topics and the metadata. */
    private static final int STATE_CHECKS = 2 * (PARTITIONS + 4);

    private static final int SCRAPE_PAUSE_MS = 400;

    /** A full drain waits up to 30 s at each node for the gRPC client's route poll. RollingRestartTest covers that. */
    private static final String SHORT_DRAIN = "rocketmq.drain-time=2s";

    @Test
    @Timeout(900) // includes building the release
    void everyGroupGetsEveryMessageAndTheReplicasStayEqual() throws Exception {
        Path released = ReleaseBuild.root().resolve("deploy");
        List<Integer> nodes = new ArrayList<>(List.of(1, 2, 3));
        Collections.shuffle(nodes, new Random(Long.getLong("chaos.seed", 1)));
        try (Broker broker =
                        Broker.startRelease(released, "upgrade", nodes.size(), "state.check.interval=1s", SHORT_DRAIN);
                RaftMqClient client = RaftMqClient.connect(broker.bootstrap());
                UpgradeTraffic traffic = new UpgradeTraffic();
                UpgradePrograms programs = new UpgradePrograms(broker, client)) {
            Admin admin = client.admin();
            await(
                    "the release's feature level",
                    () -> admin.describeCluster().featureLevel() == ReleaseBuild.FEATURE_LEVEL);
            admin.createTopic(UpgradeTraffic.TOPIC, PARTITIONS, TopicSettings.defaults());
            for (String group : List.of("native", "grpc")) {
                admin.alterGroup(group, GroupSettings.unchanged().withRetry(RetryPolicy.fixed(Duration.ofMillis(500))));
            }
            NewGroup expected = NewGroup.of(ReleaseBuild.VERSION);
            assertThat(programs.newGrpcGroup("released", 1)).isEqualTo(expected);
            traffic.start(broker, released.resolve("target/lib"));
            traffic.awaitProgress();

            broker.useCurrentBuild();
            for (int node : nodes) {
                assertThatThrownBy(() -> admin.alterCluster(NEW_LEVEL))
                        .isInstanceOfSatisfying(
                                RaftMqException.class,
                                refused -> assertThat(refused.code()).isEqualTo(FailureCode.FEATURE_LEVEL));
                broker.cluster("restart", "" + node);
                lead(admin, node);
                if (node == nodes.get(0)) {
                    assertThat(programs.newGrpcGroup("mixed", node)).isEqualTo(expected);
                }
                traffic.awaitProgress();
                checkState(broker);
            }

            assertThat(admin.describeCluster().featureLevel()).isEqualTo(ReleaseBuild.FEATURE_LEVEL);
            assertThat(admin.alterCluster(NEW_LEVEL).featureLevel()).isEqualTo(NEW_LEVEL.featureLevel());
            traffic.awaitProgress();
            traffic.drain();
            checkState(broker);
            assertThat(programs.newGrpcGroup("upgraded", 1)).isEqualTo(expected);
            if (ReleaseBuild.VERSION.equals("0.2.0")) { // 0.3.0 lost these messages
                programs.commitSlowly("payments");
            }
            assertThat(broker.logs().lines())
                    .noneMatch(line -> line.contains("state mismatch") || line.contains("quarantine"));
        }
    }

    /** Makes the old nodes replay what an upgraded leader decides. */
    private static void lead(Admin admin, int node) throws Exception {
        await("node " + node + " to lead a partition", () -> {
            try {
                admin.transferLeader(new TopicPartition(UpgradeTraffic.TOPIC, node - 1), node);
                return true;
            } catch (RaftMqException notCaughtUp) {
                return false;
            }
        });
    }

    /** Waits until every node has compared its replicas with the others' again. */
    private static void checkState(Broker broker) throws Exception {
        List<String> nodes = broker.values("http");
        List<Double> before = new ArrayList<>();
        for (String node : nodes) {
            before.add(metric(node, "raftmq_state_checks_total"));
        }
        for (String node : nodes) {
            double wanted = before.get(nodes.indexOf(node)) + STATE_CHECKS;
            await("state checks on " + node, () -> {
                Thread.sleep(SCRAPE_PAUSE_MS);
                return metric(node, "raftmq_state_checks_total") >= wanted;
            });
            assertThat(metric(node, "raftmq_state_mismatches_total")).as(node).isZero();
        }
    }

    private static double metric(String node, String name) throws IOException {
        try (InputStream in = URI.create("http://" + node + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
