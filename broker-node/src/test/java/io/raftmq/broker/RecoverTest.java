package io.raftmq.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RecoverRun;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.broker.tool.recovery.Consent;
import io.raftmq.broker.tool.recovery.Coordinator;
import io.raftmq.broker.tool.recovery.Survivor;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.HandshakeRequest;
import io.raftmq.client.wire.proto.HandshakeResponse;
import io.raftmq.client.wire.proto.MetadataRequest;
import io.raftmq.client.wire.proto.MovePartitionRequest;
import io.raftmq.client.wire.proto.PartitionInfo;
import io.raftmq.client.wire.proto.RecoveryStatus;
import io.raftmq.meta.model.Endpoint;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Node 3 of three is lost. The metadata keeps its majority, but partitions with one or two replicas do not. The recovery of the two
 * survivors is interrupted before each of its writes.
 */
@Tag("cluster")
final class RecoverTest {
    @TempDir
    Path dir;

    private TestCluster cluster;

    private static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    @Test
    void twoSurvivorsContinueThroughACrashAtEveryStep() throws Exception {
        try (TestCluster started =
                new TestCluster(dir, 3, Map.of("partition.keep-departed", "0s", "shutdown.transfer", "0s"))) {
            cluster = started;
            long three = topicOn("three", 1, 2, 3);
            long two = topicOn("two", 2, 3);
            long one = topicOn("one", 3);
            Nodes.await(
                    "departed replicas are erased",
                    () -> cluster.node(1).view().store().localGroups().size() == 2
                            && cluster.node(2).view().store().localGroups().size() == 3);
            String oldId = cluster.metadata().getClusterId();
            String oldName = handshake().getClusterId();
            cluster.stop(1);
            assertThat(recover(1, "--lost-nodes", "3"))
                    .matches(result -> result.status() == 1 && result.output().contains("named as lost, but"));
            cluster.stop(3);
            assertThat(recover(1, "--lost-nodes", "3").output()).contains("node 2 is not waiting for a recovery");
            cluster.stop(2);
            assertThat(recover(1, "--lost-nodes", "3"))
                    .matches(result -> result.status() == 3 && result.output().contains("node 2 does not answer"));

            CompletableFuture<RecoverRun> waiting = RecoverRun.waitOn(cluster, 2);
            assertThat(recover(1, "--lost-nodes", "3", "--confirm").output())
                    .containsPattern("three +0 +complete")
                    .containsPattern("two +0 +uncertain +2 ")
                    .containsPattern("one +0 +empty")
                    .contains("add --allow-empty");
            release(2);
            waiting.join();

            assertThat(crashAtEveryStep()).isGreaterThan(20);
            assertThatThrownBy(() -> cluster.start(2)).rootCause().hasMessageContaining("was interrupted");
            assertThat(recover(1, "--lost-nodes", "3", "--confirm").status())
                    .as("node 1 is done, but node 2 is not")
                    .isEqualTo(3);
            waiting = RecoverRun.waitOn(cluster, 2);
            assertThat(recover(1, "--lost-nodes", "3", "--confirm").output())
                    .contains("The recovery is complete", "before any producer starts");
            assertThat(waiting.join().status()).isZero();

            cluster.startTogether(1, 2);
            assertThat(cluster.metadata().getClusterId()).isNotEqualTo(oldId);
            assertThat(cluster.fetchAll(three)).isEqualTo(TestCluster.bodies(3));
            assertThat(cluster.fetchAll(two)).isEqualTo(TestCluster.bodies(3));
            assertThat(cluster.fetchAll(one)).isEmpty();
            assertThat(cluster.produce(two, 3)).isEqualTo(3);
            try (WireProbe lost = new WireProbe(cluster.node(1).clientPort())) {
                lost.ask(
                        ApiKey.HANDSHAKE,
                        HandshakeRequest.newBuilder().setClusterId(oldName).build());
                assertThat(lost.ask(ApiKey.METADATA, MetadataRequest.getDefaultInstance())
                                .code())
                        .isEqualTo(ErrorCode.FENCED);
            }

            cluster.join(4);
            awaitReplicas(three, 3);
            awaitReplicas(two, 2);
            cluster.stop(1);
            cluster.start(1);
            assertThat(cluster.produce(one, 0)).isZero();
            assertThat(cluster.produce(three, 3)).isEqualTo(3);
        }
    }

    /** Returns the number of crashes; stops after the first on node 2 that follows its change of the cluster id. */
    private int crashAtEveryStep() throws Exception {
        int[] crashAt = new int[3];
        int[] writes = new int[3];
        IntFunction<Runnable> crash = node -> () -> {
            if (writes[node]++ == crashAt[node]) {
                crashAt[node]++;
                throw new Crash();
            }
        };
        Map<Integer, StoppedNode> open = new HashMap<>();
        try {
            while (true) {
                for (int node = 1; node <= 2; node++) {
                    if (!open.containsKey(node)) {
                        open.put(node, open(node, crash.apply(node)));
                    }
                }
                StoppedNode first = open.get(1);
                StoppedNode second = open.get(2);
                int crashesOfFirst = crashAt[1];
                RecoveryStatus status = second.survivor().status();
                if (status.getSurvey().getClusterId().equals(status.getPending().getClusterId())) {
                    return crashAt[1] + crashAt[2];
                }
                Coordinator coordinator =
                        new Coordinator(first.survivor(), Map.of(), new TreeSet<>(Set.of(3)), only(second));
                Coordinator.Proposal proposal = coordinator.propose();
                Arrays.fill(writes, proposal.stage() == Coordinator.Stage.PLANNED ? 0 : 1); // the first write prepares
                assertThatThrownBy(() -> coordinator.carryOut(proposal, new Consent(true, false)))
                        .isInstanceOf(Crash.class);
                open.remove(crashAt[1] > crashesOfFirst ? 1 : 2).close();
            }
        } finally {
            open.values().forEach(StoppedNode::close);
        }
    }

    private static Coordinator.Network only(StoppedNode other) {
        return new Coordinator.Network() {
            @Override
            public Survivor survivorAt(Endpoint client) {
                return other.survivor();
            }

            @Override
            public boolean answers(Endpoint address) {
                return false;
            }
        };
    }

    private StoppedNode open(int node, Runnable beforeWrite) throws Exception {
        return new StoppedNode(
                Nodes.config(node, cluster.directory(node), cluster.settings(node)),
                (what, cause) -> {
                    throw new AssertionError(what, cause);
                },
                beforeWrite);
    }

    private long topicOn(String name, Integer... nodes) throws Exception {
        long uid = cluster.createTopic(name, 1);
        cluster.askUntilDecided(
                ApiKey.MOVE_PARTITION,
                MovePartitionRequest.newBuilder()
                        .setTopic(name)
                        .addAllReplicas(List.of(nodes))
                        .build());
        awaitReplicas(uid, nodes.length);
        for (int number = 0; number < 3; number++) {
            cluster.produce(uid, number);
        }
        return uid;
    }

    private void awaitReplicas(long uid, int count) throws Exception {
        Nodes.await(count + " replicas", () -> {
            PartitionInfo partition = cluster.partition(uid);
            return partition.getReplicasCount() == count && partition.getTargetReplicasCount() == 0;
        });
    }

    private HandshakeResponse handshake() throws Exception {
        try (WireProbe probe = new WireProbe(cluster.node(1).clientPort())) {
            return probe.ask(ApiKey.HANDSHAKE, HandshakeRequest.getDefaultInstance())
                    .as(HandshakeResponse.parser());
        }
    }

    private void release(int node) throws Exception {
        try (StoppedNode first = open(1, () -> {})) {
            first.survivorAt(new Endpoint(
                            "127.0.0.1", Integer.parseInt(cluster.settings(node).get("client.port"))))
                    .release();
        }
    }

    private RecoverRun recover(int node, String... options) {
        return RecoverRun.on(cluster, node, options);
    }
}
