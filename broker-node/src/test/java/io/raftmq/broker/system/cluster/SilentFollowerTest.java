package io.raftmq.broker.system.cluster;

import static io.raftmq.broker.NodeInternals.rocketMqOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.simulation.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node without a replica retries a failed request at the followers, in case one of them has become the leader. */
@Tag("cluster")
class SilentFollowerTest {
    private static final int SEND = 10;

    @Test
    void aRetryDoesNotWaitForAFrozenFollower(@TempDir Path dir) throws Exception {
        assumeTrue(Simulation.isActive());
        try (TestCluster cluster =
                new TestCluster(dir, 3, Map.of("rocketmq.namesrv.port", "0", "rocketmq.broker.port", "0"))) {
            long uid = cluster.createTopic("orders", 1);
            cluster.join(4);
            cluster.awaitPreferredLeader(uid);
            List<Integer> replicas = cluster.partition(uid).getReplicasList();
            assertThat(replicas).doesNotContain(4);
            Command send = new RemotingRequests("orders", "classic", "host@one", uid).of(SEND, "queueId", "0");
            try (RemotingProbe probe =
                    new RemotingProbe(rocketMqOf(cluster.node(4)).brokerAddress(), null)) {
                Nodes.await(
                        "a first send",
                        () -> probe.ask(send.withBody(new byte[1])).code() == 0);
                cluster.host(replicas.get(1)).freeze(Duration.ofSeconds(60));
                Thread.sleep(6_000);

                long start = System.nanoTime();
                cluster.host(4).block(cluster.node(replicas.get(0)).clientPort(), true);
                FutureTask<Command> response = new FutureTask<>(() -> probe.ask(send.withBody(new byte[2])));
                new Thread(response).start();
                Thread.sleep(500);
                cluster.host(4).heal();

                assertThat(response.get().code()).as(response.get().remark()).isZero();
                assertThat((System.nanoTime() - start) / 1_000_000).isLessThan(1_500);
                cluster.host(replicas.get(1)).heal();
                assertThat(cluster.fetchAll(uid)).hasSize(2);
            } finally {
                cluster.host(replicas.get(1)).heal();
            }
        }
    }
}
