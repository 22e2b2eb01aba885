package io.raftmq.broker.system.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.AlterGroupRequest;
import io.raftmq.client.wire.proto.CopyGroupRequest;
import io.raftmq.client.wire.proto.GroupSettings;
import io.raftmq.simulation.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that lacks the property takes a canary for an ordinary member, and skips the messages that wait for a stable one. */
@Tag("cluster")
class CanaryPropertySpreadTest {

    @Test
    void aSlowNodeKnowsThePropertyAndAFrozenOneDoesNotBlockIt(@TempDir Path dir) throws Exception {
        assumeTrue(Simulation.isActive());
        try (TestCluster cluster = new TestCluster(dir, 3, Map.of())) {
            cluster.createTopic("orders", 1);
            int leader = cluster.metaLeader();
            int slow = leader % 3 + 1;
            int port = cluster.node(leader).clientPort();
            try (RaftMqClient client = RaftMqClient.connect("127.0.0.1:" + port);
                    SimpleConsumer member = client.simpleConsumer(SimpleConsumerOptions.builder("billing")
                            .subscribe("orders", "*")
                            .build());
                    WireProbe probe = new WireProbe(port)) {
                assertThat(member.receive(1, Duration.ofSeconds(30), Duration.ZERO))
                        .isEmpty();
                Nodes.awaitMetadataSpread(cluster.running());
                cluster.host(slow).slowFsync(Duration.ofMillis(100));

                assertThat(probe.ask(ApiKey.ALTER_GROUP, setProperty("env")).failed())
                        .isFalse();
                assertThat(propertyOn(cluster, slow, "billing")).isEqualTo("env");

                CopyGroupRequest copy = CopyGroupRequest.newBuilder()
                        .setSource("billing")
                        .setTarget("trial")
                        .build();
                assertThat(probe.ask(ApiKey.COPY_GROUP, copy).failed()).isFalse();
                assertThat(propertyOn(cluster, slow, "trial")).isEqualTo("env");

                cluster.host(slow).freeze(Duration.ofSeconds(3));
                long startMs = System.currentTimeMillis();
                assertThat(probe.ask(ApiKey.ALTER_GROUP, setProperty("stage")).failed())
                        .isFalse();
                assertThat(System.currentTimeMillis() - startMs).isLessThan(1_500);
            }
        }
    }

    private static AlterGroupRequest setProperty(String property) {
        return AlterGroupRequest.newBuilder()
                .setGroup("billing")
                .setChange(GroupSettings.newBuilder().setCanaryProperty(property))
                .build();
    }

    private static String propertyOn(TestCluster cluster, int node, String group) {
        return cluster.node(node).view().access().image().canaryPropertyOf(group);
    }
}
