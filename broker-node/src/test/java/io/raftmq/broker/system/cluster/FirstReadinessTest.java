package io.raftmq.broker.system.cluster;

import static io.raftmq.broker.NodeInternals.apiOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.simulation.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that starts as soon as one node of a new cluster is ready must be served. */
@Tag("cluster")
class FirstReadinessTest {
    @Test
    void aNodeWithGatewaysWaitsForTheLastInitialNode(@TempDir Path dir) throws Exception {
        assumeTrue(Simulation.isActive());
        try (TestCluster cluster = new TestCluster()) {
            cluster.host(3).freeze(Duration.ofSeconds(8));
            FutureTask<Void> forming = new FutureTask<>(() -> {
                cluster.form(dir, 3, id -> Map.of("rocketmq.namesrv.port", "0", "rocketmq.broker.port", "0"));
                return null;
            });
            new Thread(forming).start();
            Nodes.await("node 1 has started", () -> cluster.isRunning(1));
            cluster.awaitReady(1);
            int levelWhenReady = apiOf(cluster.node(1)).image().featureLevel();
            forming.get();

            assertThat(levelWhenReady).isEqualTo(FeatureLevel.SUPPORTED);
        }
    }
}
