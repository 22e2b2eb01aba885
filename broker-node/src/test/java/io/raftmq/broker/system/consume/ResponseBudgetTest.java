package io.raftmq.broker.system.consume;

import static io.raftmq.broker.NodeInternals.servicesOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.api.Recipient;
import io.raftmq.broker.api.ReservedMemory;
import io.raftmq.broker.api.ResponseMemory;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.Compression;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.CreateTopicRequest;
import io.raftmq.client.wire.proto.TopicSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Readers on two nodes with little response memory. Topics have one replica, so one node forwards and no leader changes. */
@Tag("cluster")
class ResponseBudgetTest {
    private static final List<ReaderCrowd.Ports> PORTS = new ArrayList<>();
    private static final List<ResponseMemory> BUDGETS = new ArrayList<>();
    private static TestCluster cluster;
    private static RaftMqClient client;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(
                dir,
                2,
                Map.of(
                        "net.max-response-memory",
                        "4MiB",
                        "grpc.port",
                        "0",
                        "rocketmq.namesrv.port",
                        "0",
                        "rocketmq.broker.port",
                        "0"));
        for (BrokerNode node : List.of(cluster.node(1), cluster.node(2))) {
            PORTS.add(new ReaderCrowd.Ports(
                    node.clientPort(),
                    port(node.rocketMqAddress().orElseThrow()),
                    port(node.grpcAddress().orElseThrow()),
                    node.httpPort()));
            BUDGETS.add(servicesOf(node).server().responses());
        }
        client = RaftMqClient.connect(
                ClientOptions.builder("127.0.0.1:" + cluster.node(1).clientPort())
                        .build());
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @AfterEach
    void nothingLeaks() throws Exception {
        Nodes.await(
                "all memory is released",
                () -> BUDGETS.stream().allMatch(budget -> budget.used() == 0 && budget.waiting() == 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readersOfAllProtocolsWaitForMemoryAndSpendNoAttempt(boolean compressible) throws Exception {
        ReaderCrowd crowd = fill("crowd-" + compressible, 3, 64 << 10, compressible);
        List<ReservedMemory> all = BUDGETS.stream()
                .map(budget -> new Recipient(budget, 1).newReservation())
                .toList();
        FutureTask<Boolean> reading = new FutureTask<>(() -> {
            crowd.read(20);
            return true;
        });
        try {
            all.forEach(reserved -> reserved.count(4 << 20));
            new Thread(reading).start();
            for (ResponseMemory budget : BUDGETS) {
                Nodes.await("readers wait", () -> budget.waiting() >= 6);
            }
            assertThat(cluster.metric("raftmq_net_response_bytes")).isGreaterThanOrEqualTo(8 << 20);
        } finally {
            all.forEach(ReservedMemory::close);
        }
        reading.get();
    }

    @Test
    void searchesContinueAfterAPageThatWasCutByItsUncompressedSize() throws Exception {
        fill("pages", 3, 3 << 19, true);
        for (String query : List.of("", "?key=k")) {
            List<String> offsets = new ArrayList<>();
            Nodes.await("a page", () -> {
                JsonNode page = ReaderCrowd.http(PORTS.get(0), "/topics/pages/messages" + query, null);
                return offsets.addAll(page.findValuesAsText("offset"));
            });
            assertThat(offsets).containsExactly("0", "1", "2");
        }
    }

    @Test
    void anUnreadResponseIsReleasedAndHandedBackWhenItsConnectionCloses() throws Exception {
        fill("unread", 1, 3 << 20, true);
        String receive = "{\"topic\":\"unread\",\"wait\":\"50s\",\"lease\":\"10m\"}";
        try (Socket stalled = new Socket()) {
            stalled.setReceiveBufferSize(4_096);
            stalled.connect(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), PORTS.get(0).http()));
            String head =
                    "POST /api/v1/groups/stalled/receive HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n";
            stalled.getOutputStream()
                    .write((head + "Content-Length: " + receive.length() + "\r\n\r\n" + receive).getBytes(UTF_8));
            assertThat(stalled.getInputStream().read()).isEqualTo('H');
        }
        List<String> attempts = new ArrayList<>();
        Nodes.await(
                "the message",
                () -> attempts.addAll(ReaderCrowd.http(PORTS.get(0), "/groups/stalled/receive", receive)
                        .findValuesAsText("attempt")));
        assertThat(attempts).containsExactly("1");
    }

    private static ReaderCrowd fill(String topic, int messages, int bytes, boolean compressible) throws Exception {
        cluster.askUntilDecided(
                ApiKey.CREATE_TOPIC,
                CreateTopicRequest.newBuilder()
                        .setName(topic)
                        .setPartitions(1)
                        .setSettings(TopicSettings.newBuilder().setReplicationFactor(1))
                        .build());
        for (int id = 1; id <= 2; id++) {
            var api = servicesOf(cluster.node(id)).api();
            Nodes.await("the topic is known", () -> api.image().topic(topic).isPresent());
        }
        byte[] body = new byte[bytes];
        if (!compressible) {
            new Random(1).nextBytes(body);
        }
        try (Producer producer = client.producer(
                ProducerOptions.builder().compression(Compression.LZ4).build())) {
            for (int i = 0; i < messages; i++) {
                producer.send(Message.builder(topic).key("k").body(body).build());
            }
        }
        long uid = servicesOf(cluster.node(1))
                .api()
                .image()
                .topic(topic)
                .orElseThrow()
                .uid();
        return new ReaderCrowd(PORTS, topic, uid, messages, bytes);
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }
}
