package io.raftmq.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.cluster.identity.Founder;
import io.raftmq.broker.cluster.identity.Identity;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.AlterClusterRequest;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.RegisterNodeRequest;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.Membership;
import io.raftmq.store.PeerAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that is started with another Raft address than before. */
@Tag("cluster")
class NewAddressTest {
    @TempDir
    Path dir;

    @Test
    void aSingleNodeKeepsItsDataAndCanGrowButThenCannotMove() throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 1, Map.of("feature.level", "2"))) {
            long uid = cluster.createTopic("orders", 1);
            cluster.produce(uid, 0);
            int raft = Nodes.freePort();
            int client = Nodes.freePort();
            String initial = "1@localhost:" + raft + ":" + client;
            int oldPort = cluster.node(1).view().config().raftPort();
            cluster.stop(1);
            try (ServerSocketChannel old =
                    ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", oldPort))) {
                cluster.restartWith(
                        1,
                        Map.of(
                                "advertised.host",
                                "localhost",
                                "raft.port",
                                "" + raft,
                                "client.port",
                                "" + client,
                                "cluster.initial",
                                initial,
                                "feature.level",
                                "0"));
                cluster.produce(uid, 1);
                old.configureBlocking(false);
                assertThat(old.accept())
                        .as("a connection to the node's former Raft port")
                        .isNull();
            }
            assertThat(cluster.fetchAll(uid)).isEqualTo(TestCluster.bodies(2));

            RegisterNodeRequest joining = RegisterNodeRequest.newBuilder()
                    .setNode(NodeInfo.newBuilder().setId(2))
                    .build();
            assertThat(cluster.ask(ApiKey.REGISTER_NODE, joining).failure().getMessage())
                    .contains("cluster alter --feature-level 3");
            assertThat(cluster.askUntilDecided(
                                    ApiKey.ALTER_CLUSTER,
                                    AlterClusterRequest.newBuilder()
                                            .setFeatureLevel(3)
                                            .build())
                            .failed())
                    .isFalse();
            cluster.join(2);
            // A ReadIndex request goes to node 1's Raft port.
            Nodes.await(
                    "node 2 reaches node 1",
                    () -> cluster.node(2)
                            .view()
                            .meta()
                            .upToDate()
                            .handle((image, thrown) -> thrown == null)
                            .get());
            assertThat(cluster.metadata().getNodes(0).getRaft()).isEqualTo("localhost:" + raft);

            assertThatThrownBy(
                            () -> cluster.restartWith(1, Map.of("advertised.host", "127.0.0.1", "cluster.initial", "")))
                    .cause()
                    .isInstanceOfSatisfying(
                            StartException.class,
                            e -> assertThat(e.exitCode()).isEqualTo(StartException.DATA_DIRECTORY))
                    .hasMessageContainingAll(
                            "registered with Raft address localhost:" + raft,
                            "restore advertised.host and raft.port",
                            "node drain 1");

            Files.delete(cluster.directory(1).resolve("raft-name")); // as after a crash before it was written
            cluster.restartWith(1, Map.of("advertised.host", "localhost", "cluster.initial", initial));
            assertThat(cluster.fetchAll(uid)).isEqualTo(TestCluster.bodies(2));
        }
    }

    @Test
    void afterACrashTheLogTellsTheName() throws Exception {
        UUID directory = UUID.randomUUID();
        Identity founder = Identity.fresh(1, directory).asMember("c", 0, List.of(new Founder(1, directory)));
        Identity joined = Identity.fresh(2, UUID.randomUUID()).asMember("c", 0, founder.founders());
        PeerAddress first = new PeerAddress("old", 1, 0);
        PeerAddress assumed = new PeerAddress("new", 2, 0);
        Membership logged = new Membership(Set.of(first), Set.of());
        assertThat(NodeMove.name(Nodes.config(1, dir, Map.of()), founder, assumed, MetadataImage.EMPTY, logged))
                .isEqualTo(first);
        assertThat(NodeMove.name(Nodes.config(2, dir, Map.of()), joined, assumed, MetadataImage.EMPTY, logged))
                .isEqualTo(assumed);
    }
}
