package io.raftmq.broker.system.remoting;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.gateway.remoting.codec.Command;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The VIP ports of nodes that share a host. */
@Tag("cluster")
class VipPortsTest {
    @Test
    void aNodeTakesNoPortOfAnotherAndCanMoveItsRoutesAside(@TempDir Path dir) throws Exception {
        int base = consecutivePorts(9);
        // Node 3's VIP port would be node 1's name server port.
        try (TestCluster cluster = new TestCluster(
                dir, 3, id -> Map.of("rocketmq.namesrv.port", "" + (base + 1 + id), "rocketmq.broker.port", "0"))) {
            assertThat(describeOnceOpen(base + 1)).contains("raftmqNodeId=2");

            cluster.stop(1);
            cluster.restartWith(3, Map.of());
            assertThat(describe(base + 2)).isEmpty();
            cluster.start(1);
            assertThat(describeOnceOpen(base + 2)).contains("raftmqNodeId=1");

            cluster.restartWith(3, Map.of("rocketmq.route-port-offset", "4", "rocketmq.vip-ports", "on"));
            assertThat(cluster.node(3).rocketMqAddress()).contains("127.0.0.1:" + (base + 4));
            for (int port : new int[] {base + 4, base + 6, base + 8}) {
                assertThat(describeOnceOpen(port))
                        .contains("raftmqNodeId=3", "brokerName=raftmq-2", "listenPort=" + (base + 8));
            }
        }
    }

    @Test
    void aNodeStartsWithoutAVipPortThatIsInUse(@TempDir Path dir) throws Exception {
        int base = consecutivePorts(4);
        try (ServerSocket taken = new ServerSocket(base, 1, InetAddress.getLoopbackAddress());
                TestCluster cluster = new TestCluster(
                        dir,
                        1,
                        Map.of(
                                "rocketmq.namesrv.port",
                                "" + (taken.getLocalPort() + 2),
                                "rocketmq.broker.port",
                                "" + (base + 3)))) {
            assertThat(cluster.node(1).rocketMqAddress()).contains("127.0.0.1:" + (base + 2));
            assertThat(describeOnceOpen(base + 1)).contains("brokerName=raftmq\n");
        }
    }

    private static String describeOnceOpen(int port) throws Exception {
        StringBuilder text = new StringBuilder();
        Nodes.await(
                "port " + port + " is served",
                () -> !text.append(describe(port)).isEmpty());
        return text.toString();
    }

    /** The broker's configuration; empty if the port is closed. */
    private static String describe(int port) throws IOException {
        try (RemotingProbe probe = new RemotingProbe("127.0.0.1:" + port, null)) {
            return new String(probe.ask(Command.request(26, Map.of())).body(), UTF_8);
        } catch (SocketException | EOFException closed) {
            return "";
        }
    }

    private static int consecutivePorts(int count) {
        while (true) {
            int first = Nodes.freePort();
            if (IntStream.range(1, count).allMatch(i -> Nodes.freePort() == first + i)) {
                return first;
            }
        }
    }
}
