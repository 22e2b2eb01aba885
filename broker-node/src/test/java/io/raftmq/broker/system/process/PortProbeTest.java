package io.raftmq.broker.system.process;

import static io.raftmq.broker.NodeInternals.apiOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.tool.recovery.RemoteSurvivor;
import io.raftmq.client.ops.PortProbe;
import io.raftmq.meta.model.Node;
import io.raftmq.simulation.Simulation;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cluster")
class PortProbeTest {
    @Test
    void aFrozenNodeAnswers() throws Exception {
        try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(answers(frozen)).isTrue();
        }
    }

    @Test
    void aLiveNodeAnswersOnBothPorts(@TempDir Path dir) throws Exception {
        assumeTrue(Simulation.isActive());
        try (TestCluster cluster = new TestCluster(dir, 1, Map.of())) {
            Node node = apiOf(cluster.node(1)).image().node(1).orElseThrow();
            assertThat(List.of(node.client(), node.raft())).allMatch(RemoteSurvivor::answers);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProxyThatClosesOrResetsTheConnectionDoesNot(boolean resets) throws Exception {
        try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Boolean> answers = CompletableFuture.supplyAsync(() -> answers(proxy));
            try (Socket accepted = proxy.accept()) {
                accepted.setSoLinger(resets, 0);
            }
            assertThat(answers.get()).isFalse();
        }
    }

    private static boolean answers(ServerSocket server) {
        return PortProbe.answers(server.getInetAddress().getHostAddress(), server.getLocalPort());
    }
}
