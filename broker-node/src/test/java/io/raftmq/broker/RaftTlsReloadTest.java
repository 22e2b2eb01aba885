package io.raftmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.TestAuthority;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.simulation.Simulation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class RaftTlsReloadTest {
    private static final long RELOAD_MS = (RaftTlsReload.PERIOD_SECONDS + 1) * 1_000L;

    @Test
    void runningNodesTakeUpRenewedFilesButNotBrokenOnes(@TempDir Path dir) throws Exception {
        Assumptions.assumeTrue(Simulation.isActive(), "needs virtual time");
        TestAuthority old = new TestAuthority(dir.resolve("tls"));
        try (TestCluster cluster = new TestCluster(dir, 3, settings(old, "shared"))) {
            long uid = cluster.createTopic("orders", 1);
            TestAuthority renewed = new TestAuthority(dir.resolve("tls"));
            renewed.issue("shared");
            Thread.sleep(RELOAD_MS);
            Map<String, String> third = settings(renewed, "third");
            Files.writeString(renewed.key("shared"), Files.readString(renewed.key("third")));
            Thread.sleep(RELOAD_MS);

            cluster.restartWith(3, third);
            cluster.awaitReady(3);
            cluster.stop(1);
            assertThat(cluster.produce(uid, 0)).isZero();
        }
    }

    private static Map<String, String> settings(TestAuthority authority, String name) throws Exception {
        return Map.of(
                "raft.tls", "require",
                "raft.tls.certificate", authority.issue(name).toString(),
                "raft.tls.key", authority.key(name).toString(),
                "raft.tls.authority", authority.file().toString());
    }
}
