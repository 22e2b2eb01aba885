package io.raftmq.broker.system.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestAuthority;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.ClusterDescription;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TlsOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes on ::1, with TLS between them and to the client. */
@Tag("cluster")
class Ipv6Test {
    @TempDir
    Path dir;

    @Test
    void aClusterFormsServesAndRestarts() throws Exception {
        assumeTrue(hasIpv6Loopback(), "this JVM cannot listen on ::1");
        TestAuthority authority = new TestAuthority(dir.resolve("authority"));
        Map<String, String> shared = authority.settings("prefer");
        authority.issue("node", new CertificateBuilder().addSanIpAddress("::1"));
        int[] ports = IntStream.range(0, 4).map(i -> Nodes.freePort()).toArray();
        shared.putAll(Map.of(
                "listen.host",
                "::1",
                "rocketmq.namesrv.port",
                "0",
                "rocketmq.broker.port",
                "0",
                "cluster.initial",
                "1@[::1]:%d:%d,2@[0:0:0:0:0:0:0:1]:%d:%d".formatted(ports[0], ports[1], ports[2], ports[3])));
        IntFunction<CompletableFuture<BrokerNode>> start = id -> CompletableFuture.supplyAsync(
                () -> {
                    Map<String, String> own = new HashMap<>(shared);
                    own.putAll(Map.of("raft.port", "" + ports[2 * id - 2], "client.port", "" + ports[2 * id - 1]));
                    try {
                        return Nodes.start(Nodes.config(id, dir.resolve("n" + id), own));
                    } catch (Exception e) {
                        throw new AssertionError(e);
                    }
                },
                task -> new Thread(task).start());
        ClientOptions options = ClientOptions.builder("[::1]:" + ports[1])
                .tls(TlsOptions.trusting(authority.file()))
                .build();

        for (int run = 0; run < 2; run++) {
            CompletableFuture<BrokerNode> starting = start.apply(2);
            try (BrokerNode first = start.apply(1).join();
                    BrokerNode second = starting.join();
                    RaftMqClient client = RaftMqClient.connect(options);
                    Producer producer = client.producer()) {
                Nodes.await(
                        "ready",
                        () -> first.view().notReadyBecause().isEmpty()
                                && second.view().notReadyBecause().isEmpty());
                assertThat(producer.send(Message.builder("orders")
                                        .partition(0)
                                        .body("m")
                                        .build())
                                .offset())
                        .isEqualTo(run);
                assertThat(client.admin().describeCluster().nodes())
                        .extracting(ClusterDescription.Node::raft)
                        .containsExactly("[::1]:" + ports[0], "[::1]:" + ports[2]);
                assertThat(first.rocketMqAddress().orElseThrow()).startsWith("[::1]:");
            }
        }
    }

    private static boolean hasIpv6Loopback() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("::1"))) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
