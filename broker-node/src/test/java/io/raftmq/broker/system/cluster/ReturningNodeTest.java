package io.raftmq.broker.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.CreateTopicRequest;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.RemoveNodeRequest;
import io.raftmq.simulation.Simulation;
import io.raftmq.store.GroupId;
import io.raftmq.store.Membership;
import io.raftmq.store.RaftGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node returns after its replica has left the metadata group. */
@Tag("cluster")
class ReturningNodeTest {
    @TempDir
    Path dir;

    @Test
    void theOriginalDirectoryRejoinsAfterAStartWithAnEmptyOne() throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 3, Map.of())) {
            long uid = cluster.createTopic("t", 1);
            cluster.produce(uid, 0);
            cluster.stop(3);
            Path original = Files.move(cluster.directory(3), dir.resolve("original"));
            cluster.start(3);
            awaitVoter(cluster, 3, 1);
            cluster.produce(uid, 1);
            cluster.abort(3);
            Files.move(cluster.directory(3), dir.resolve("mistaken"));
            Files.move(original, cluster.directory(3));

            cluster.start(3);

            awaitVoter(cluster, 3, 0);
            cluster.produce(uid, 2);
            assertThat(cluster.fetchAll(uid)).containsExactlyElementsOf(TestCluster.bodies(3));
        }
    }

    /** Node 3 votes in the metadata group, and node 4 is a learner. */
    @ParameterizedTest(name = "node {0}")
    @ValueSource(ints = {3, 4})
    void aNodeThatWasRemovedWhileItWasDownStops(int id) throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 3, Map.of())) {
            cluster.join(4);
            BrokerConfig config = cluster.node(id).view().config();
            cluster.stop(id);
            remove(cluster, config);

            CompletableFuture<String> stopped = new CompletableFuture<>();
            try (BrokerNode _ = Nodes.start(cluster.host(id), config, stopped::complete)) {
                assertStopsAsRemoved(cluster, id, stopped);
            }
        }
    }

    @ParameterizedTest(name = "node {0}")
    @ValueSource(ints = {3, 4})
    void aNodeThatWasRemovedWhileItWasCutOffStops(int id) throws Exception {
        assumeTrue(Simulation.isActive());
        try (TestCluster cluster = new TestCluster(dir, 3, Map.of())) {
            cluster.join(4);
            BrokerConfig config = cluster.node(id).view().config();
            cluster.abort(id);
            CompletableFuture<String> stopped = new CompletableFuture<>();
            try (BrokerNode node = Nodes.start(cluster.host(id), config, stopped::complete)) {
                Nodes.await("ready", () -> node.view().notReadyBecause().isEmpty());
                IntStream.of(1, 2, 7 - id).forEach(other -> cluster.host(id).cutOff(cluster.host(other)));
                remove(cluster, config);

                IntStream.of(1, 2, 7 - id).forEach(other -> cluster.host(id).reconnect(cluster.host(other)));

                assertStopsAsRemoved(cluster, id, stopped);
            }
        }
    }

    /** An address in cluster.initial may have been given to a node of another cluster. */
    @Test
    void aLeaderlessNodeDoesNotBelieveAnotherCluster() throws Exception {
        assumeTrue(Simulation.isActive());
        try (TestCluster cluster = new TestCluster(dir, 3, Map.of())) {
            BrokerConfig config = cluster.node(3).view().config();
            String port = Integer.toString(cluster.node(2).clientPort());
            IntStream.of(1, 2, 3).forEach(cluster::abort);
            BrokerConfig unrelated = Nodes.config(9, dir.resolve("other"), Map.of("client.port", port));
            CompletableFuture<String> stopped = new CompletableFuture<>();
            try (BrokerNode other = Nodes.start(unrelated);
                    BrokerNode node = Nodes.start(cluster.host(3), config, stopped::complete);
                    WireProbe probe = new WireProbe(other.clientPort())) {
                for (int i = 0; i < 100 && metadataIndex(other) <= metadataIndex(node); i++) {
                    probe.ask(
                            ApiKey.CREATE_TOPIC,
                            CreateTopicRequest.newBuilder()
                                    .setName("t" + i)
                                    .setPartitions(1)
                                    .build());
                }
                assertThat(metadataIndex(other)).isGreaterThan(metadataIndex(node));

                Thread.sleep(10_000);

                assertThat(stopped).isNotDone();
            }
        }
    }

    private static long metadataIndex(BrokerNode node) {
        return node.view().meta().image().index();
    }

    /** Returns once the node's replica has left the metadata group. */
    private static void remove(TestCluster cluster, BrokerConfig node) throws Exception {
        RemoveNodeRequest remove =
                RemoveNodeRequest.newBuilder().setNodeId(node.nodeId()).build();
        Nodes.await("removed", () -> !cluster.ask(ApiKey.REMOVE_NODE, remove).failed());
        RaftGroup metadata =
                cluster.node(1).view().store().group(GroupId.METADATA).orElseThrow();
        Nodes.await("its replica has left", () -> {
            Membership members = metadata.membership();
            return Stream.concat(members.voters().stream(), members.learners().stream())
                    .noneMatch(peer -> peer.port() == node.raftPort());
        });
    }

    private static void assertStopsAsRemoved(TestCluster cluster, int id, CompletableFuture<String> stopped)
            throws Exception {
        Nodes.await("stopped", stopped::isDone);
        assertThat(stopped.get()).contains("node " + id + " was removed from the cluster");
        assertThat(cluster.metadata().getNodesList())
                .extracting(NodeInfo::getId)
                .containsExactlyInAnyOrder(1, 2, 7 - id);
    }

    private static void awaitVoter(TestCluster cluster, int id, int incarnation) throws Exception {
        Nodes.await(
                "incarnation " + incarnation + " of node " + id + " votes",
                () -> cluster.metadata().getNodesList().stream()
                        .anyMatch(node ->
                                node.getId() == id && node.getIncarnation() == incarnation && node.getMetaVoter()));
    }
}
