package io.raftmq.broker.system.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SingleNode;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.cli.RaftMqCli;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.FetchRequest;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node near its limits, as its metrics and {@code doctor} show it. */
@Tag("cluster")
class LimitsTest {
    @TempDir
    Path dir;

    @Test
    void waitingPollsAreReportedAndDoNotHoldUpSends() throws Exception {
        Map<String, String> settings = Map.of("partition.parked-polls", "5", "partition.backlog.requests", "3");
        try (SingleNode node = SingleNode.start(Nodes.config(1, dir, settings));
                RaftMqClient client = connect(node);
                Producer producer = client.producer();
                WireProbe reader = new WireProbe(node.node.clientPort())) {
            node.createTopic("quiet");
            byte[] fetch = FetchRequest.newBuilder()
                    .setTopicUid(node.createTopic("orders"))
                    .setMaxBytes(1_024)
                    .setMaxWaitMs(60_000)
                    .build()
                    .toByteArray();
            assertThat(warnings(client)).isEmpty();
            for (int polls = 1; polls <= 4; polls++) {
                reader.send(WireProbe.frame(ApiKey.FETCH.id(), 0, polls, fetch, new byte[0]));
                String gauge = "raftmq_limit_used{limit=\"long-polls\"} " + polls + ".0";
                Nodes.await(gauge, () -> metrics(node).contains(gauge));
            }
            assertThat(metrics(node)).contains("raftmq_limit_max{limit=\"long-polls\"} 5.0");
            Nodes.await(
                    "the warning",
                    () -> warnings(client)
                            .contains("partition orders/0 has 4 of at most 5 waiting long polls (limit long-polls)"));

            producer.send(Message.of("orders", new byte[1]));
            Nodes.await("the end of the warning", () -> warnings(client).isEmpty());
        }
    }

    @Test
    void theAdviceForACrowdedAddressEndsItsWarning() throws Exception {
        List<Socket> fleet = new ArrayList<>();
        try (SingleNode node =
                        SingleNode.start(Nodes.config(1, dir, Map.of("net.max-connections-per-address", "100")));
                RaftMqClient client = connect(node)) {
            for (int i = 0; i < 80; i++) {
                fleet.add(new Socket(InetAddress.getLoopbackAddress(), node.node.clientPort()));
            }
            Nodes.await("the warning", () -> warnings(client).toString().contains("address 127.0.0.1 has"));
            var out = new ByteArrayOutputStream();
            assertThat(RaftMqCli.run(
                            out,
                            out,
                            "config",
                            "set",
                            "net.max-connections-per-address=200",
                            "-b",
                            "127.0.0.1:" + node.node.clientPort()))
                    .as("%s", out)
                    .isZero();
            Nodes.await("the end of the warning", () -> warnings(client).isEmpty());
        } finally {
            for (Socket socket : fleet) {
                socket.close();
            }
        }
    }

    private static RaftMqClient connect(SingleNode node) {
        return RaftMqClient.connect(
                ClientOptions.builder("127.0.0.1:" + node.node.clientPort()).build());
    }

    private static List<String> warnings(RaftMqClient client) {
        return client.admin().diagnose().findings().stream()
                .filter(finding -> finding.check().equals("limit"))
                .map(finding -> finding.problem())
                .toList();
    }

    private static String metrics(SingleNode node) throws Exception {
        try (InputStream in = URI.create("http://127.0.0.1:" + node.node.httpPort() + "/metrics")
                .toURL()
                .openStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
