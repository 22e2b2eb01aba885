package io.raftmq.broker.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.client.wire.proto.ReceiveResponse;
import io.raftmq.simulation.Simulation;
import io.raftmq.store.GroupId;
import io.raftmq.store.RaftGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pauses of whole nodes, with the shipped timeouts. */
@Tag("cluster")
class PausedNodesTest {
    private static final int PARTITIONS = 6;

    private TestCluster cluster;
    private long uid;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        assumeTrue(Simulation.isActive());
        cluster = new TestCluster(dir, 3, Map.of());
        uid = cluster.createTopic("orders", PARTITIONS);
        cluster.awaitPreferredLeader(uid);
        Nodes.await("all leaders", () -> leaders().size() == PARTITIONS + 1);
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void nodesThatArePausedTogetherKeepTheirLeaders() throws Exception {
        List<String> before = leaders();
        int sent = 0;
        // The last outlasts the timeout of connections. The nodes resume 100 ms apart.
        for (int pauseMs : List.of(700, 2_000, 8_000)) {
            for (int id = 1; id <= 3; id++) {
                cluster.host(id).freeze(Duration.ofMillis(pauseMs + 100L * (id - 1)));
            }
            Thread.sleep(pauseMs + 3_000);

            assertThat(leaders()).as("after %d ms", pauseMs).isEqualTo(before);
            assertThat(cluster.produce(uid, sent)).isEqualTo(sent++);
        }
    }

    @Test
    void throttledNodesKeepTheirLeadersAcrossAPause() throws Exception {
        List<String> before = leaders();
        throttle(Duration.ofSeconds(2));
        for (int id = 1; id <= 3; id++) {
            cluster.host(id).freeze(Duration.ofSeconds(3));
        }
        Thread.sleep(3_000);
        throttle(Duration.ofSeconds(8));

        assertThat(leaders()).isEqualTo(before);
        assertThat(cluster.produce(uid, 0)).isZero();
    }

    @Test
    void aLeaderThatCouldNotBeReplacedGoesOnInItsTerm() throws Exception {
        int leader = cluster.leaderOf(uid);
        long term = termAt(leader, 0);
        cluster.stop(leader % 3 + 1);
        for (int pauseMs : List.of(2_000, 8_000)) {
            cluster.host(leader).freeze(Duration.ofMillis(pauseMs));
            Thread.sleep(pauseMs + 3_000);

            assertThat(termAt(leader, 0)).as("after %d ms", pauseMs).isEqualTo(term);
        }
        assertThat(cluster.produce(uid, 0)).isZero();
    }

    @Test
    void aReplacedLeaderLeasesNothingAndStepsDownAtOnce() throws Exception {
        int leader = cluster.leaderOf(uid);
        try (WireProbe consumer = consumerWithAMessageAt(leader)) {
            long start = System.nanoTime();
            cluster.host(leader).freeze(Duration.ofSeconds(3));

            assertNotLeader(receive(consumer));
            assertThat(since(start)).isLessThan(Duration.ofMillis(3_050));
        }
    }

    @Test
    void aLeaderLeasesOnlyOnceAQuorumHasResponded() throws Exception {
        int leader = cluster.leaderOf(uid);
        try (WireProbe consumer = consumerWithAMessageAt(leader)) {
            long start = System.nanoTime();
            freezeAll(leader, 2_000, 2_700);

            assertThat(receive(consumer).as(ReceiveResponse.parser()).getLeasesList())
                    .hasSize(1);
            assertThat(since(start)).isBetween(Duration.ofMillis(2_700), Duration.ofMillis(2_750));
        }
    }

    @Test
    void aLeaderThatFindsNoQuorumStepsDown() throws Exception {
        int leader = cluster.leaderOf(uid);
        try (WireProbe consumer = consumerWithAMessageAt(leader)) {
            long start = System.nanoTime();
            freezeAll(leader, 2_000, 4_000);

            assertNotLeader(receive(consumer));
            assertThat(since(start)).isLessThan(Duration.ofMillis(3_200));
        }
        assertThat(cluster.produce(uid, 1)).isOne();
    }

    /** As under a CPU quota, each node runs for a tenth of every period. No two run at the same time. */
    private void throttle(Duration duration) throws InterruptedException {
        long start = System.nanoTime();
        for (int turn = 0; since(start).compareTo(duration) < 0; turn++) {
            cluster.host(turn % 3 + 1).freeze(Duration.ofMillis(90));
            Thread.sleep(33);
        }
    }

    private void freezeAll(int leader, int leaderMs, int othersMs) {
        for (int id = 1; id <= 3; id++) {
            cluster.host(id).freeze(Duration.ofMillis(id == leader ? leaderMs : othersMs));
        }
    }

    /** Its group has started, so the leader responds to its next receive without a commit. */
    private WireProbe consumerWithAMessageAt(int leader) throws Exception {
        WireProbe consumer = new WireProbe(cluster.node(leader).clientPort());
        assertThat(receive(consumer).as(ReceiveResponse.parser()).getLeasesList())
                .isEmpty();
        cluster.produce(uid, 0);
        return consumer;
    }

    private WireProbe.Reply receive(WireProbe consumer) throws Exception {
        return consumer.ask(
                ApiKey.RECEIVE,
                ReceiveRequest.newBuilder()
                        .setTopicUid(uid)
                        .setGroup("billing")
                        .setMaxMessages(1)
                        .build());
    }

    private static void assertNotLeader(WireProbe.Reply reply) throws Exception {
        assertThat(reply.failed()).as("the receive is refused").isTrue();
        assertThat(reply.code()).isEqualTo(ErrorCode.NOT_LEADER);
    }

    private List<String> leaders() {
        List<String> leaders = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            RaftGroup metadata =
                    cluster.node(id).view().store().group(GroupId.METADATA).orElseThrow();
            if (metadata.isLeader()) {
                leaders.add(
                        "metadata: node " + id + ", term " + metadata.state().appliedTerm());
            }
            for (int partition = 0; partition < PARTITIONS; partition++) {
                if (termAt(id, partition) > 0) {
                    leaders.add(partition + ": node " + id + ", term " + termAt(id, partition));
                }
            }
        }
        return leaders;
    }

    private long termAt(int node, int partition) {
        PartitionRuntime replica = cluster.node(node).view().partitions().get(new GroupId(uid, partition));
        return replica == null ? 0 : replica.status().servingTerm();
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
