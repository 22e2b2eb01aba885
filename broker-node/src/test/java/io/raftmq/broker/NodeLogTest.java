package io.raftmq.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.config.LoadedConfig;
import io.raftmq.broker.fixture.Jvms;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.Message;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.User;
import io.raftmq.client.cli.RaftMqCli;
import io.raftmq.client.wire.Build;
import io.raftmq.client.wire.scram.ClusterKey;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node's process, set up with files from a Windows editor: who can log in, and what its log records. */
@Tag("cluster")
@Tag("realtime")
class NodeLogTest {
    private static final String KEY = "k".repeat(32);

    private final String address = "127.0.0.1:" + Nodes.freePort();

    @TempDir
    Path dir;

    @Test
    void theLogRecordsStartChangesAndStop() throws Exception {
        Path log = dir.resolve("node.log");
        Path key = write("\uFEFF" + KEY + "\r\n");
        Path config = write(String.join(
                "\r\n",
                "\uFEFFnode.id=1",
                "data.dir=\"" + dir.resolve("data") + "\"",
                "client.port=" + address.substring(address.indexOf(':') + 1),
                "raft.port=" + Nodes.freePort(),
                "http.port=-1",
                "log.segment.bytes=1G",
                "log.segment.bytes=16M # small",
                "access=Require",
                "access.key-file=" + key,
                "log.file=" + log));
        Process node = Jvms.start(
                dir.resolve("out"),
                List.of("-Dlogback.configurationFile=logback.xml"),
                Main.class,
                "server",
                "--config",
                config.toString());
        String clusterId;
        try {
            Nodes.await(
                    "the start",
                    () -> Files.exists(log) && Files.readString(log).contains("serves clients at"));
            try (RaftMqClient client = RaftMqClient.connect(ClientOptions.builder(address)
                    .credentials(ClusterKey.USER, KEY.toCharArray())
                    .build())) {
                Nodes.await(
                        "a feature level with users",
                        () -> client.admin().describeCluster().featureLevel() > 1);
                client.admin().createUser(new User("old", false, User.Grants.NONE), "\uFEFFtiger-lily".toCharArray());
                cli(0, "--key-file " + key + " topic create orders --partitions 1");
                client.producer().send(Message.builder("orders").body("first").build());
                clusterId = client.admin().describeCluster().clusterId();
            }
            for (String command : List.of(
                    "consume --topic orders --group billing --count 1",
                    "topic alter orders --retention 1w",
                    "group alter billing --max-attempts 3",
                    "group reset-offset billing --topic orders --to earliest",
                    "quota set topic orders --send-messages 5",
                    "topic delete orders",
                    "user create bob --new-password-file " + write("\uFEFFtiger-lily\r\n"))) {
                cli(0, "--key-file " + key + " " + command);
            }
            logInWithPasswordFiles();
            node.destroy();
            assertThat(node.waitFor(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            node.destroyForcibly();
        }
        assertThat(Files.readString(log))
                .containsSubsequence(
                        "RaftMQ " + Build.CURRENT.fullVersion() + " is starting on Java",
                        "data.dir=" + dir.resolve("data"),
                        "log.segment.bytes=16MiB",
                        "log.segment.bytes: is also set on line 6",
                        "state write buffer 64 MiB",
                        "member of cluster " + clusterId,
                        "topic orders created",
                        "topic orders changed",
                        "settings of consumer group billing created",
                        "consumer group billing reset to offset 0 in partition 0 of topic orders",
                        "quota of topic orders created",
                        "topic orders deleted",
                        "user bob created",
                        "stopping: the process received a signal",
                        "node 1: stopped")
                .doesNotContain(KEY, "tiger-lily");
    }

    /** Keeps the process alive until the starting thread has met the closed node. */
    static final class SlowExit {
        public static void main(String[] args) throws Exception {
            CompletableFuture<Integer> ended = new CompletableFuture<>();
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(() ->
                            ended.completeOnTimeout(-1, 5, TimeUnit.SECONDS).join()));
            ended.complete(NodeProcess.run(
                    LoadedConfig.load(Path.of(args[0]), Map.of()), new PrintWriter(System.err, true, UTF_8)));
        }
    }

    @Test
    void aSignalDuringTheStartIsNoError() throws Exception {
        int raft = Nodes.freePort();
        int client = Nodes.freePort();
        Path out = dir.resolve("out");
        Path config = write(
                "node.id=1\ndata.dir=%s\nhttp.port=-1\nraft.port=%d\nclient.port=%d\ncluster.initial=1@127.0.0.1:%d:%d,2@127.0.0.1:%d:%d"
                        .formatted(
                                dir.resolve("data"), raft, client, raft, client, Nodes.freePort(), Nodes.freePort()));
        Process node =
                Jvms.start(out, List.of("-Dlogback.configurationFile=logback.xml"), SlowExit.class, config.toString());
        try {
            Nodes.await(
                    "the wait for node 2",
                    () -> !node.isAlive() || Files.readString(out).contains("waiting:"));
            node.destroy();
            assertThat(node.waitFor(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            node.destroyForcibly();
        }
        assertThat(Files.readString(out))
                .contains("node 1: stopped")
                .doesNotContain("cannot start", "unexpected error");
    }

    private void logInWithPasswordFiles() throws Exception {
        String withBom = " cluster describe --password-file " + write("\uFEFFtiger-lily\r\n");
        assertThat(cli(0, "--user bob cluster describe --password-file " + write("tiger-lily\n")))
                .isEmpty();
        assertThat(cli(0, "--user bob" + withBom)).isEmpty();
        assertThat(cli(0, "--user old" + withBom)).contains("begins with a byte order mark");
        assertThat(cli(-1, "--user bob cluster describe --password-file " + write("tiger-lily \n")))
                .contains("ends with a space", "wrong user or password");
        assertThat(cli(-1, "user create eve --new-password-file " + write("\ntiger-lily\n")))
                .contains("line 1 is empty");
        assertThat(cli(2, "produce --topic zh --tag \uFFFD")).contains("is not valid text in the locale's encoding");
    }

    /** Returns standard error. An exit code of -1 stands for any failure. */
    private String cli(int exitCode, String command) {
        List<String> words = new ArrayList<>(List.of("-b", address));
        words.addAll(List.of(command.split(" ")));
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = RaftMqCli.run(new ByteArrayOutputStream(), err, words.toArray(String[]::new));
        assertThat(code).as("%s: %s", command, err).matches(actual -> exitCode < 0 ? actual != 0 : actual == exitCode);
        return err.toString(UTF_8);
    }

    private Path write(String text) throws Exception {
        return Files.writeString(Files.createTempFile(dir, "file", ".txt"), text);
    }
}
