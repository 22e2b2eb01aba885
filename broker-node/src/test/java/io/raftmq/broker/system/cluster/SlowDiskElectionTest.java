package io.raftmq.broker.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.simulation.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class SlowDiskElectionTest {
    @Test
    void theFirstCandidateWinsAlthoughItsVotesTakeLongerThanTheFixedTimeout(@TempDir Path dir) throws Exception {
        assumeTrue(Simulation.isActive());
        try (TestCluster cluster = new TestCluster(dir, 3, Map.of())) {
            long busy = cluster.createTopic("busy", 1);
            cluster.produce(busy, 0);
            IntStream.rangeClosed(1, 3).forEach(id -> cluster.host(id).slowFsync(Duration.ofMillis(400)));
            for (int sequence = 1; sequence <= 3; sequence++) {
                cluster.produce(busy, sequence);
            }

            long created = cluster.createTopic("new", 1);
            cluster.leaderOf(created);

            assertThat(cluster.partition(created).getLeaderTerm()).isEqualTo(1);
        }
    }
}
