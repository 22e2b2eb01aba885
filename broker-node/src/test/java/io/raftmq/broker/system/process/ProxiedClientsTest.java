package io.raftmq.broker.system.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageView;
import io.raftmq.client.User;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.PingRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node does with the address in a PROXY protocol header. */
@Tag("cluster")
class ProxiedClientsTest {
    private static final int PER_ADDRESS = 8;
    private static GuardedGateway gateway;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        gateway = new GuardedGateway(
                dir,
                List.of(GuardedGateway.KEY),
                Map.of(
                        "access",
                        "accept",
                        "net.trusted-proxies",
                        "127.0.0.1",
                        "grpc.port",
                        "0",
                        "net.max-connections-per-address",
                        "" + PER_ADDRESS));
        gateway.createUser("boss", true, User.Grants.NONE);
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    private static byte[] header(String client) {
        return ("PROXY TCP4 " + client + " 192.0.2.1 4000 1\r\n").getBytes(UTF_8);
    }

    private static RemotingProbe classic(String client) throws IOException {
        RemotingProbe probe = gateway.probe("boss");
        probe.write(header(client));
        return probe;
    }

    private static String createTopic(String client, String login) throws IOException {
        return post(client, login, "/topics", "{\"name\":\"audited\",\"partitions\":1}");
    }

    private static String post(String client, String login, String path, String body) throws IOException {
        String authorization = login.isEmpty()
                ? ""
                : "Authorization: Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)) + "\r\n";
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.node.httpPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(header(client));
            socket.getOutputStream()
                    .write(("POST /api/v1" + path + " HTTP/1.0\r\n" + authorization
                                    + "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n"
                                    + body)
                            .getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void itIsTheBornHost() throws Exception {
        try (RemotingProbe probe = classic("192.0.2.7")) {
            gateway.populate(probe, "orders", "billing", "client");
        }
        String login = "boss:" + new String(GuardedGateway.PASSWORD);
        assertThat(post("192.0.2.6", login, "/topics/orders/messages", "{\"body\":\"x\"}"))
                .startsWith("HTTP/1.1 200");
        try (var stored = gateway.admin().find(MessageQuery.byTime("orders", null, null))) {
            assertThat(stored.map(MessageView::bornHost)).containsExactly("192.0.2.7:4000", "192.0.2.6");
        }
    }

    @Test
    void eachClientHasItsOwnLimitAcrossProtocols() throws Exception {
        List<WireProbe> open = new ArrayList<>();
        try {
            for (int i = 0; i < PER_ADDRESS; i++) {
                WireProbe probe = new WireProbe(gateway.node.clientPort());
                open.add(probe);
                probe.send(header("192.0.2.8"));
                assertThat(probe.ask(ApiKey.PING, PingRequest.getDefaultInstance())
                                .failed())
                        .isFalse();
            }
            long refused = gateway.node.view().server().counters().refused();
            for (String address : List.of(
                    gateway.node.rocketMqAddress().orElseThrow(),
                    gateway.node.grpcAddress().orElseThrow())) {
                try (RemotingProbe beyond = new RemotingProbe(address, null)) {
                    beyond.write(header("192.0.2.8"));
                    beyond.awaitClose();
                }
            }
            assertThat(gateway.node.view().server().counters().refused()).isEqualTo(refused + 2);
            try (RemotingProbe other = classic("192.0.2.9")) {
                assertThat(other.ask(Command.request(105, Map.of("topic", "DefaultCluster")))
                                .code())
                        .isZero();
            }
        } finally {
            for (WireProbe probe : open) {
                probe.close();
            }
        }
    }

    @Test
    void itDecidesAnonymousAdministrationLoginDelaysAndTheAuditLog() throws Exception {
        assertThat(createTopic("192.0.2.10", "")).startsWith("HTTP/1.1 401");
        assertThat(createTopic("192.0.2.10", "boss:wrong")).startsWith("HTTP/1.1 401");
        assertThat(gateway.node.view().access().logins().admit(InetAddress.getLoopbackAddress(), (ms, task) -> {}))
                .as("a login from the balancer's own address")
                .isDone();

        assertThat(createTopic("192.0.2.11", "boss:" + new String(GuardedGateway.PASSWORD)))
                .startsWith("HTTP/1.1 201");
        Nodes.await(
                "the audit entry",
                () -> gateway.admin().auditLog(100, null).entries().stream()
                        .anyMatch(entry -> entry.address().startsWith("192.0.2.11")));
    }
}
