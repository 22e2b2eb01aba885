package io.raftmq.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.raftmq.chaos.cluster.FreePorts;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code deploy/cluster} where it needs no node: words, files, and whose processes it dares to touch. */
@Tag("cluster")
@Tag("realtime")
class ClusterScriptTest {
    @TempDir
    private Path directory;

    private final Map<String, String> environment = new HashMap<>();

    @Test
    void statusOfNothingIsJsonThatSaysSo() throws Exception {
        JsonNode status = new ObjectMapper()
                .readTree(cluster("status", "--json", "--nodes", "2", "--base-port", "21000")
                        .output());
        assertThat(status.path("nodes")).hasSize(2);
        JsonNode second = status.path("nodes").path(1);
        assertThat(second.path("id").asInt()).isEqualTo(2);
        assertThat(second.path("pid").isNull()).isTrue();
        assertThat(second.path("state").asText()).isEqualTo("down");
        assertThat(second.path("client").asText()).isEqualTo("127.0.0.1:21002");
        assertThat(second.path("raft").asText()).isEqualTo("127.0.0.1:21012");
        assertThat(second.path("http").asText()).isEqualTo("127.0.0.1:21022");
        assertThat(second.path("namesrv").asText()).isEqualTo("127.0.0.1:21167");
        assertThat(second.path("grpc").asText()).isEqualTo("127.0.0.1:21187");
        assertThat(status.path("partitions").isArray()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nonsense",
                "kill",
                "kill 4",
                "kill 0",
                "kill x",
                "start --nodes 12",
                "start --standby 7",
                "start --standby b",
                "start --standby 1 --set node.site=x",
                "start --base-port 99999",
                "status --dir",
                "start --set novalue",
                "status --nonsense"
            })
    void wrongWordsEndWithTwoAndSayWhy(String words) throws Exception {
        Script run = cluster(words.split(" "));
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.output()).contains("cluster: ").contains("deploy/cluster help");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill", "pause", "resume"})
    void neverTouchesAnotherProcessThatHasThePidOfAFormerNode(String verb) throws Exception {
        Process stranger = new ProcessBuilder("sleep", "300").start();
        try {
            Files.writeString(directory.resolve("n1.pid"), stranger.pid() + "\n");
            Script run = cluster(verb, "1");
            assertThat(run.exitCode()).isEqualTo(1);
            assertThat(run.output()).contains("node 1 is not running");
            assertThat(cluster("stop").exitCode()).isZero();
            assertThat(stranger.isAlive()).isTrue();
        } finally {
            stranger.destroyForcibly();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill", "pause", "resume"})
    void goesOnAfterANodeThatIsDown(String verb) throws Exception {
        Script run = cluster(verb, "1", "3");
        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.output()).contains("node 1 is not running", "node 3 is not running");
    }

    @Test
    void wipesNoDirectoryThatIsNotAClusters() throws Exception {
        Path precious = Files.writeString(directory.resolve("precious"), "data");
        Script run = cluster("wipe");
        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.output()).contains("not the directory of a cluster");
        assertThat(precious).exists();
    }

    @Test
    void wipeLeavesWhatIsNotItsOwn() throws Exception {
        Files.writeString(directory.resolve("cluster.conf"), "nodes=3\nbase_port=21000\n");
        Files.createDirectories(directory.resolve("n1/data"));
        Path precious = Files.writeString(directory.resolve("precious"), "data");
        assertThat(cluster("wipe").exitCode()).isZero();
        assertThat(directory.resolve("n1")).doesNotExist();
        assertThat(precious).exists();
    }

    @Test
    void remembersNodesAndPorts() throws Exception {
        Files.writeString(directory.resolve("cluster.conf"), "nodes=5\nbase_port=21500\n");
        assertThat(cluster("status").output()).contains("127.0.0.1:21505");
        Script contradiction = cluster("status", "--nodes", "3");
        assertThat(contradiction.exitCode()).isEqualTo(2);
        assertThat(contradiction.output()).contains("has 5 nodes, not 3");
    }

    @Test
    void aSettingThatNodesRefuseIsNotRemembered(@TempDir Path home) throws Exception {
        Path java = Files.createDirectory(home.resolve("bin")).resolve("java");
        Files.writeString(java, """
                #!/bin/sh
                case "$*" in *--check-config*) ! grep wrong && echo "warning: doubtful" ;; esac
                """);
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
        environment.put("JAVA_HOME", home.toString());
        String basePort = Integer.toString(FreePorts.base());
        Script wrong = cluster("start", "--nodes", "1", "--base-port", basePort, "--set", "wrong=1");
        assertThat(wrong.exitCode()).isEqualTo(2);
        assertThat(wrong.output()).contains("cluster: wrong=1");
        assertThat(directory).isEmptyDirectory();

        cluster("start", "--nodes", "1", "--base-port", basePort, "--set", "right=1", "--set", "good=2");
        assertThat(directory.resolve("settings")).content().isEqualTo("right=1\ngood=2\n");
        assertThat(directory.resolve("n1/node.properties")).content().endsWith("right=1\ngood=2\n");

        Script again = cluster("start", "--set", "right=3", "--set", "log.segment.bytes=64MiB");
        assertThat(again.output()).contains("warning: doubtful");
        assertThat(directory.resolve("settings")).content().isEqualTo("good=2\nright=3\nlog.segment.bytes=64MiB\n");
        assertThat(directory.resolve("n1/node.properties")).content().containsOnlyOnce("log.segment.bytes");
    }

    @ParameterizedTest
    @EnabledOnOs(OS.LINUX)
    @ValueSource(strings = {"", "xx_XX.UTF-8"})
    void javaGetsUtf8WithoutAUsableLocale(String lang, @TempDir Path home) throws Exception {
        Path java = Files.createDirectory(home.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\necho \"LC_ALL=$LC_ALL\"\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
        environment.putAll(Map.of(
                "JAVA_HOME", home.toString(), "RAFTMQ_NO_BUILD", "1", "LANG", lang, "LC_ALL", "", "LC_CTYPE", ""));
        assertThat(Script.run(environment, "raftmq", "topic", "list").output()).contains("LC_ALL=C.UTF-8");
    }

    @ParameterizedTest
    @CsvSource({
        "2 replicas are still catching up with their leaders, 0, node 1 is running and catching up; this may take a few minutes: 2 replicas",
        "1 replicas have no known leader,                    1, node 1 is not ready after 0 s: 1 replicas have no known leader"
    })
    void waitsForANodeAsLongAsItCatchesUp(String reason, int exitCode, String told) throws Exception {
        AtomicInteger asked = new AtomicInteger();
        HttpServer health = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        health.createContext("/health/ready", exchange -> {
            byte[] body = (reason + "\n").getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(asked.incrementAndGet() > 5 ? 200 : 503, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        health.start();
        Process node = idleNode();
        try {
            environment.put("RAFTMQ_START_SECONDS", "0");
            String basePort = Integer.toString(health.getAddress().getPort() - 21);
            Script run = cluster("start", "--nodes", "1", "--base-port", basePort);
            assertThat(run.exitCode()).as(run.output()).isEqualTo(exitCode);
            assertThat(run.output()).contains(told);
        } finally {
            node.descendants().forEach(ProcessHandle::destroyForcibly);
            node.destroyForcibly();
            health.stop(0);
        }
    }

    @Test
    void showsTheNameServerThatANodeReports() throws Exception {
        AtomicReference<String> status =
                new AtomicReference<>("{\"namesrv\":\"127.0.0.1:4321\",\"feature_level\":2,\"x\":0}");
        HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        http.createContext("/", exchange -> {
            byte[] body = status.get().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        http.start();
        Process node = idleNode();
        try {
            String basePort = Integer.toString(http.getAddress().getPort() - 21);
            assertThat(cluster("start", "--nodes", "1", "--base-port", basePort).output())
                    .contains("RocketMQ name servers: 127.0.0.1:4321\n", "cluster alter --feature-level 3");

            status.set("{\"namesrv\":null,\"feature_level\":3,\"x\":0}");
            assertThat(cluster("status").output()).contains(" up ").doesNotContain("RocketMQ");
        } finally {
            node.descendants().forEach(ProcessHandle::destroyForcibly);
            node.destroyForcibly().waitFor();
            http.stop(0);
        }
        assertThat(cluster("status", "--json").output()).contains("\"down\"", "\"namesrv\":\"127.0.0.1:4321\"");
    }

    /** A process that looks like node 1 of the pid file, and does nothing. */
    private Process idleNode() throws Exception {
        Process node = new ProcessBuilder(
                        "sh",
                        "-c",
                        "sleep 300; exit",
                        "io.raftmq.broker.Main",
                        "--config",
                        directory.toRealPath().resolve("n1/node.properties").toString())
                .start();
        Files.writeString(directory.resolve("n1.pid"), node.pid() + "\n");
        return node;
    }

    private Script cluster(String... words) throws Exception {
        environment.put("RAFTMQ_CLUSTER_DIR", directory.toString());
        environment.put("RAFTMQ_NO_BUILD", "yes");
        return Script.run(environment, "cluster", words);
    }
}
