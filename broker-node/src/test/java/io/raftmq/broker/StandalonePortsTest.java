package io.raftmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.fixture.Nodes;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Which RocketMQ ports {@code standalone} takes, and what it prints about them. */
class StandalonePortsTest {
    @ParameterizedTest
    @CsvSource({
        "--dir d,                          9876, 10911",
        "--port 9811,                      0,    0",
        "--port 9811 --namesrv-port 9876,  9876, 10911",
        "--namesrv-port 7000,              7000, 0",
        "--namesrv-port -1,                -1,   0"
    })
    void onlyTheDefaultNodeTakesTheUsualPorts(String arguments, int nameServer, int broker) throws Exception {
        BrokerConfig.RocketMq ports = config(Map.of(), arguments.split(" ")).rocketMq();

        assertThat(ports.nameServerPort()).isEqualTo(nameServer);
        assertThat(ports.brokerPort()).isEqualTo(broker);
    }

    @ParameterizedTest
    @CsvSource({"--dir d, 8081", "--port 9811, 0", "--grpc-port -1, -1"})
    void onlyTheDefaultNodeTakesTheUsualGrpcPort(String arguments, int port) throws Exception {
        assertThat(config(Map.of(), arguments.split(" ")).rocketMq().grpcPort()).isEqualTo(port);
    }

    @Test
    @Tag("cluster")
    void startsThoughThePortIsInUseAndSaysWhatOldDataNeeds(@TempDir Path dir) throws Exception {
        Map<String, String> environment = Map.of(
                "RAFTMQ_FEATURE_LEVEL", "2",
                "RAFTMQ_CLIENT_PORT", "0",
                "RAFTMQ_HTTP_PORT", "-1",
                "RAFTMQ_RAFT_PORT", "" + Nodes.freePort(),
                "RAFTMQ_LOG_SEGMENT_BYTES", "16MiB");
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                BrokerNode node = Nodes.start(config(
                        environment,
                        "--dir",
                        dir.toString(),
                        "--namesrv-port",
                        "" + taken.getLocalPort(),
                        "--grpc-port",
                        "" + taken.getLocalPort()))) {
            Nodes.await("ready", () -> node.view().notReadyBecause().isEmpty());

            assertThat(String.join("\n", StandaloneCommand.summary(node)))
                    .contains(
                            "name server: " + node.rocketMqAddress().orElseThrow() + " (port " + taken.getLocalPort()
                                    + " is in use)",
                            "gRPC endpoint: " + node.grpcAddress().orElseThrow() + " (port ",
                            "is at feature level 2",
                            ":" + node.clientPort() + " cluster alter --feature-level 3");
        }
    }

    private static BrokerConfig config(Map<String, String> environment, String... arguments) throws Exception {
        return CommandLine.populateCommand(new StandaloneCommand(), arguments)
                .config(environment)
                .config();
    }
}
