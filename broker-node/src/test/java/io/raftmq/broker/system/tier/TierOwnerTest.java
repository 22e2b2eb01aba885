package io.raftmq.broker.system.tier;

import static io.raftmq.broker.NodeInternals.apiOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Orders;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.fixture.TierCluster;
import io.raftmq.client.Admin;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.objectstore.DirectoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies of a cluster and of its store. */
@Tag("cluster")
final class TierOwnerTest {
    @TempDir
    Path dir;

    @Test
    void aCopyOfTheDiskChangesNothingUntilItIsNamedTheOwner() throws Exception {
        try (TierCluster tier = TierCluster.start(dir, 1, Map.of("tier.delete.delay", "0s", "log.spare.bytes", "0"))) {
            TestCluster cluster = tier.cluster();
            long uid = tier.createTopic("orders", 1);
            cluster.stop(1);
            Path snapshot = copy(cluster.directory(1), dir.resolve("snapshot"));
            cluster.start(1);
            cluster.produce(uid, 0);
            tier.awaitArchived("orders");
            awaitRenewal(cluster.node(1));
            List<Path> objects = tier.objects("orders");

            restartFrom(cluster, snapshot, dir.resolve("original"));
            awaitConflict(cluster.node(1), "another cluster");
            Nodes.await("the metric", () -> cluster.metric("raftmq_tier_store_conflict") == 1);
            cluster.produce(uid, 0, new byte[9]);
            Thread.sleep(3_000); // an owner would have renewed its stamp by now, uploaded, and deleted the orphan
            assertThat(tier.objects("orders")).isEqualTo(objects);

            assertThat(Orders.command(cluster.node(1), 0, "cluster claim-store " + tier.storeDirectory()))
                    .contains("now owns");
            tier.awaitArchived("orders");
            restartFrom(cluster, dir.resolve("original"), snapshot);
            awaitConflict(cluster.node(1), "another cluster");
        }
    }

    @Test
    void aDeletedTopicKeepsItsObjectsForTheDelay() throws Exception {
        try (TierCluster tier = TierCluster.start(dir, 1, Map.of("tier.delete.delay", "3s"))) {
            tier.cluster().produce(tier.createTopic("orders", 1), 0);
            tier.awaitArchived("orders");
            Path object = tier.objects("orders").get(0);
            long before = System.nanoTime();

            tier.client().admin().deleteTopic("orders");

            Nodes.await("the deletion", () -> Files.notExists(object));
            assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThan(Duration.ofMillis(2_999));
        }
    }

    @Test
    void aHalfFinishedMoveIsReportedAndEndsWithTheSecondCopy() throws Exception {
        try (TierCluster tier = TierCluster.start(dir, 3)) {
            TestCluster cluster = tier.cluster();
            long uid = tier.createTopic("orders", 1);
            awaitRenewal(cluster.node(1));
            Path moved = copy(tier.storeDirectory(), dir.resolve("moved"));
            cluster.produce(uid, 0);
            tier.awaitArchived("orders");
            awaitRenewal(cluster.node(1));
            Admin admin = tier.client().admin();
            assertThatThrownBy(() -> admin.claimStore(moved.toString())).hasMessageContaining("uses another store");

            cluster.awaitPreferredLeader(uid);
            int preferred = cluster.leaderOf(uid);
            for (int node : List.of(preferred, preferred % 3 + 1, (preferred + 1) % 3 + 1)) {
                cluster.restartWith(node, Map.of("tier.store", moved.toString()));
                awaitConflict(cluster.node(node), moved + " is an outdated copy");
                if (node == preferred) {
                    Thread.sleep(5_000); // two rounds of the leader balance
                    assertThat(cluster.fetchAll(uid))
                            .as("from a node with the current store")
                            .isEqualTo(TestCluster.bodies(1));
                }
            }
            cluster.produce(uid, 1);
            copy(tier.storeDirectory(), moved);

            tier.awaitArchived("orders");
            assertThat(cluster.fetchAll(uid)).isEqualTo(TestCluster.bodies(2));
            Orders.command(cluster.node(cluster.metaLeader() % 3 + 1), 0, "cluster claim-store " + moved);
        }
    }

    /** Two nodes with the same Raft name cannot run in one JVM. */
    private static void restartFrom(TestCluster cluster, Path data, Path keepAs) throws Exception {
        cluster.stop(1);
        Files.move(cluster.directory(1), keepAs);
        Files.move(data, cluster.directory(1));
        cluster.start(1);
    }

    /** Waits for a stamp that is issued after this call. */
    private static void awaitRenewal(BrokerNode node) throws Exception {
        long issued = apiOf(node).image().cluster().tierClaim().latest().counter();
        Nodes.await(
                "a new stamp", () -> apiOf(node).image().cluster().tierClaim().confirmed() > issued + 1);
    }

    private static void awaitConflict(BrokerNode node, String cause) throws Exception {
        try (RaftMqClient client = RaftMqClient.connect("127.0.0.1:" + node.clientPort())) {
            Nodes.await(
                    "doctor's finding",
                    () -> client.admin().diagnose().findings().stream()
                            .anyMatch(finding -> finding.check().equals("tier-owner")
                                    && finding.toString().contains(cause)));
        }
    }

    private static Path copy(Path from, Path to) throws IOException {
        for (String key : new DirectoryStore(from).list("").keySet()) {
            if (!key.endsWith(".tmp")) {
                Files.createDirectories(to.resolve(key).getParent());
                Files.copy(from.resolve(key), to.resolve(key), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        return to;
    }
}
