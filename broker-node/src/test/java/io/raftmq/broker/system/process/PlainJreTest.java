package io.raftmq.broker.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.Main;
import io.raftmq.broker.fixture.Jvms;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.client.cli.RaftMqCli;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes and the command line tool need no more of Java than docs/reference/installation.md names. */
@Tag("cluster")
@Tag("realtime")
@Timeout(300)
class PlainJreTest {
    private static final String MODULES = "java.se,jdk.management,jdk.unsupported";

    private final List<Process> processes = new ArrayList<>();

    @TempDir
    Path dir;

    @AfterEach
    void kill() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void twoNodesServeTheToolAndLeaveNoTemporaryFilesWhenKilled() throws Exception {
        Files.createDirectory(dir.resolve("tmp"));
        int[] client = {Nodes.freePort(), Nodes.freePort()};
        int[] raft = {Nodes.freePort(), Nodes.freePort()};
        int[] http = {Nodes.freePort(), Nodes.freePort()};
        String initial = "1@127.0.0.1:%d:%d,2@127.0.0.1:%d:%d".formatted(raft[0], client[0], raft[1], client[1]);
        for (int i = 0; i < 2; i++) {
            Path config = Files.write(
                    dir.resolve("n" + i + ".properties"),
                    List.of(
                            "node.id=" + (i + 1),
                            "data.dir=" + dir.resolve("n" + i),
                            "client.port=" + client[i],
                            "raft.port=" + raft[i],
                            "http.port=" + http[i],
                            "log.segment.bytes=16MiB",
                            "cluster.initial=" + initial));
            start("n" + i, Main.class, "server", "--config", config.toString());
        }
        for (int i = 0; i < 2; i++) {
            int node = i;
            Nodes.await("node is ready", () -> !processes.get(node).isAlive() || answers(http[node], "/health/ready"));
            assertThat(answers(http[i], "/metrics")).as(output("n" + i)).isTrue();
        }

        String bootstrap = "--bootstrap=127.0.0.1:" + client[0];
        Path lines = Files.write(dir.resolve("lines"), List.of("on a plain JRE ".repeat(100)));
        run("produce", bootstrap, "produce", "--topic", "t", "--compression", "lz4", "--file", lines.toString());
        assertThat(run(
                        "consume",
                        bootstrap,
                        "consume",
                        "--topic",
                        "t",
                        "--group",
                        "g",
                        "--from",
                        "earliest",
                        "--count",
                        "1"))
                .contains("on a plain JRE");
        start("reader", RaftMqCli.class, bootstrap, "consume", "--topic", "t", "--from", "earliest");
        Nodes.await("the reader has decompressed", () -> output("reader").contains("on a plain JRE"));

        kill();
        try (Stream<Path> left = Files.list(dir.resolve("tmp"))) {
            assertThat(left).isEmpty();
        }
    }

    private Process start(String name, Class<?> main, String... arguments) throws IOException {
        List<String> flags = List.of("--limit-modules", MODULES, "-Djava.io.tmpdir=" + dir.resolve("tmp"));
        Process process = Jvms.start(dir.resolve(name + ".out"), flags, main, arguments);
        processes.add(process);
        return process;
    }

    private String run(String name, String... arguments) throws Exception {
        int exitCode = start(name, RaftMqCli.class, arguments).waitFor();
        assertThat(exitCode).as(output(name)).isZero();
        return output(name);
    }

    private String output(String name) throws IOException {
        return Files.readString(dir.resolve(name + ".out"));
    }

    private static boolean answers(int port, String path) {
        try {
            HttpURLConnection connection = (HttpURLConnection)
                    URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
            try {
                return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
            } finally {
                connection.disconnect();
            }
        } catch (IOException notYet) {
            return false;
        }
    }
}
