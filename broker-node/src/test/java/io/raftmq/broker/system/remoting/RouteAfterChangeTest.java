package io.raftmq.broker.system.remoting;

import static io.raftmq.broker.NodeInternals.rocketMqOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.simulation.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** mqadmin updateTopicPerm writes back the queue counts of a route, so a stale route would undo the previous command. */
@Tag("cluster")
class RouteAfterChangeTest {
    private static final int UPDATE_TOPIC = 17;
    private static final int ROUTE = 105;
    private static final int DELETE_TOPIC = 215;

    @Test
    void aSlowNameServerKnowsAChangeAndAFrozenOneDoesNotBlockIt(@TempDir Path dir) throws Exception {
        assumeTrue(Simulation.isActive());
        try (TestCluster cluster =
                new TestCluster(dir, 3, Map.of("rocketmq.namesrv.port", "0", "rocketmq.broker.port", "0"))) {
            RemotingRequests requests =
                    new RemotingRequests("orders", "billing", "tool", cluster.createTopic("orders", 1));
            Nodes.awaitMetadataSpread(cluster.running());
            int leader = cluster.metaLeader();
            int slow = leader % 3 + 1;
            try (RemotingProbe broker =
                            new RemotingProbe(rocketMqOf(cluster.node(leader)).brokerAddress(), null);
                    RemotingProbe nameServer =
                            new RemotingProbe(rocketMqOf(cluster.node(slow)).nameServerAddress(), null)) {
                cluster.host(slow).slowFsync(Duration.ofMillis(100));

                assertThat(broker.ask(requests.of(UPDATE_TOPIC, "perm", "4")).code())
                        .isZero();
                assertThat(nameServer.ask(requests.of(ROUTE)).body())
                        .asString(UTF_8)
                        .contains("\"perm\":4");

                assertThat(broker.ask(requests.of(DELETE_TOPIC)).code()).isZero();
                assertThat(nameServer.ask(requests.of(ROUTE)).code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);

                assertThat(broker.ask(requests.of(UPDATE_TOPIC)).code()).isZero();
                cluster.host(slow).freeze(Duration.ofSeconds(3));
                long startMs = System.currentTimeMillis();
                assertThat(broker.ask(requests.of(UPDATE_TOPIC, "perm", "2")).code())
                        .isZero();
                assertThat(System.currentTimeMillis() - startMs).isLessThan(1_500);
            }
        }
    }
}
