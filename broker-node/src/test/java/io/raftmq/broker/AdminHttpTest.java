package io.raftmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftmq.broker.access.Access;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SingleNode;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a whole node shows its operators over HTTP. */
@Tag("cluster")
class AdminHttpTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    static Path dir;

    @SuppressWarnings("NullAway.Init")
    private static SingleNode node;

    private final HttpClient http = HttpClient.newHttpClient();

    @BeforeAll
    static void start() throws Exception {
        node = SingleNode.start(Nodes.config(1, dir, Map.of()));
        node.produce(node.createTopic("seen"), "hello".getBytes(StandardCharsets.UTF_8));
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @Test
    void itLivesAndIsReady() throws Exception {
        assertThat(get("/health/live").statusCode()).isEqualTo(200);
        HttpResponse<String> ready = get("/health/ready");
        assertThat(ready.body()).isEqualTo("ready\n");
        assertThat(ready.statusCode()).isEqualTo(200);
    }

    /** Killed as dead before the others are there, a new cluster's first node would never meet them. */
    @Test
    void itLivesWhileItWaitsForTheOthersOfANewCluster(@TempDir Path fresh) throws Exception {
        int raft = Nodes.freePort();
        int port = Nodes.freePort();
        String initial = "1@127.0.0.1:" + raft + ":9711,2@127.0.0.1:" + Nodes.freePort() + ":" + Nodes.freePort();
        BrokerConfig config = Nodes.config(
                1,
                fresh,
                Map.of(
                        "raft.port", Integer.toString(raft),
                        "http.port", Integer.toString(port),
                        "cluster.initial", initial));
        ExecutorService starter = Executors.newSingleThreadExecutor();
        try (BrokerNode waiting = new BrokerNode(config, (what, cause) -> {}, why -> {})) {
            starter.submit(() -> {
                waiting.start();
                return null;
            });
            Nodes.await("the reason", () -> {
                try {
                    HttpResponse<String> ready = get(port, "/health/ready");
                    return ready.statusCode() == 503 && ready.body().contains("nodes [2] have not responded yet");
                } catch (ConnectException notYet) {
                    return false;
                }
            });
            assertThat(get(port, "/health/live").statusCode()).isEqualTo(200);
            assertThat(get(port, "/api/v1/topics").statusCode()).isEqualTo(503);
        } finally {
            starter.shutdownNow();
        }
    }

    @Test
    void whoNeverEndsARequestHoldsNobodyUp() throws Exception {
        List<Socket> halves = new ArrayList<>();
        try {
            for (int i = 0; i < 10; i++) {
                Socket half = new Socket("127.0.0.1", node.node.httpPort());
                halves.add(half);
                half.getOutputStream().write("GET /hea".getBytes(StandardCharsets.US_ASCII));
            }
            assertThat(get("/health/live").statusCode()).isEqualTo(200);
        } finally {
            for (Socket half : halves) {
                half.close();
            }
        }
    }

    @Test
    void metricsCountWhatWasStored() throws Exception {
        HttpResponse<String> metrics = get("/metrics");
        assertThat(metrics.statusCode()).isEqualTo(200);
        assertThat(metrics.headers().firstValue("Content-Type"))
                .hasValueSatisfying(type -> assertThat(type).startsWith("text/plain; version=0.0.4"));
        assertThat(metrics.body())
                .containsPattern("(?m)^raftmq_stored_messages_total 1\\.0$")
                .containsPattern("(?m)^raftmq_send_seconds_bucket\\{le=\"\\+Inf\"\\} 1$")
                .containsPattern("(?m)^raftmq_log_write_seconds_bucket\\{le=\"0\\.001\"\\} [0-9]+$")
                .containsPattern("(?m)^raftmq_log_write_seconds_count [1-9]")
                .containsPattern("(?m)^raftmq_log_fsyncs_total [1-9]")
                .containsPattern("(?m)^raftmq_log_direct_read_bytes_total 0\\.0$")
                .containsPattern("(?m)^raftmq_log_direct_read_without_memory_total 0\\.0$")
                .containsPattern("(?m)^raftmq_log_direct_read_failed_total 0\\.0$")
                .containsPattern("(?m)^raftmq_partitions_led 1\\.0$")
                .containsPattern("(?m)^raftmq_partitions_quarantined 0\\.0$")
                .containsPattern("(?m)^raftmq_partitions_under_replicated 0\\.0$")
                .contains("# HELP raftmq_disk_used_percent ", "# TYPE raftmq_log_bytes gauge");
    }

    @Test
    void statusTellsOfTheNodeAndItsPartitions() throws Exception {
        HttpResponse<String> answer = get("/status");
        assertThat(answer.headers().firstValue("Content-Type")).hasValue("application/json");
        JsonNode status = new ObjectMapper().readTree(answer.body());
        assertThat(status.path("id").asInt()).isEqualTo(1);
        assertThat(status.path("pid").asLong())
                .isEqualTo(ProcessHandle.current().pid());
        assertThat(status.path("ready").asBoolean()).isTrue();
        assertThat(status.path("client").asText()).isEqualTo("127.0.0.1:" + node.node.clientPort());
        assertThat(status.path("metadata").path("leader").asInt()).isEqualTo(1);
        assertThat(status.path("quarantined").size()).isZero();
        JsonNode partition = status.path("partitions").path(0);
        assertThat(partition.path("topic").asText()).isEqualTo("seen");
        assertThat(partition.path("leading").asBoolean()).isTrue();
        assertThat(partition.path("applied").asLong()).isPositive();
    }

    @Test
    void whoMeetsAFaultIsToldSo() throws Exception {
        Supplier<String> faulty = () -> {
            throw new IllegalStateException("planted");
        };
        try (HttpPort server =
                new HttpPort(Nodes.config(1, dir, Map.of()), new Access(Access.Mode.OFF, null), faulty)) {
            HttpResponse<String> answer = get(server.port(), "/health/ready");
            assertThat(answer.statusCode()).isEqualTo(500);
            assertThat(answer.body()).contains("see the node's log");
        }
    }

    @Test
    void nothingCanBeChangedAndNothingElseIsThere() throws Exception {
        assertThat(get("/nothing-here").statusCode()).isEqualTo(404);
        HttpRequest post = HttpRequest.newBuilder(uri(node.node.httpPort(), "/status"))
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();
        assertThat(http.send(post, HttpResponse.BodyHandlers.ofString()).statusCode())
                .isEqualTo(405);
    }

    private HttpResponse<String> get(String path) throws Exception {
        return get(node.node.httpPort(), path);
    }

    private HttpResponse<String> get(int port, String path) throws Exception {
        return http.send(HttpRequest.newBuilder(uri(port, path)).build(), HttpResponse.BodyHandlers.ofString());
    }

    private static URI uri(int port, String path) {
        return URI.create("http://127.0.0.1:" + port + path);
    }
}
