package io.raftmq.broker.system.site;

import static io.raftmq.broker.NodeInternals.apiOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.NodeInternals;
import io.raftmq.broker.admin.NodeView;
import io.raftmq.broker.cluster.identity.PrivateFiles;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SiteCluster;
import io.raftmq.broker.fixture.TestAuthority;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.tool.recovery.RecoveryFiles;
import io.raftmq.client.cli.RaftMqCli;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code raftmq site promote} with TLS and authentication. Node 1 is the active site, and nodes 2 to 4 are the standby. */
@Tag("cluster")
final class SitePromoteTest {
    private static final String PREVIEW = "site promote b --lost-nodes 4";
    private static final String PROMOTE = PREVIEW + " --confirm --allow-empty";

    @TempDir
    Path dir;

    private TestCluster cluster;
    private TestAuthority authority;
    private Path key;
    private Path password;
    private final ExecutorService background = Executors.newCachedThreadPool();

    @Test
    void aStandbyIsPromotedThroughRefusalsAndFailures() throws Exception {
        authority = new TestAuthority(dir.resolve("authority"));
        key = Files.writeString(PrivateFiles.createFile(dir.resolve("key")), "0123456789abcdef".repeat(4));
        password = Files.writeString(PrivateFiles.createFile(dir.resolve("password")), "a long test password");
        Map<String, String> settings = authority.settings("require");
        settings.putAll(Map.of(
                "access", "require", "access.key-file", key.toString(), "shutdown.transfer", "0s", "http.tls", "off"));
        try (SiteCluster sites = new SiteCluster(dir, 1, 3, settings)) {
            cluster = sites.cluster();
            run(0, "user create ops --administrator --new-password-file " + password + " --key-file " + key, 1);
            run(0, "user create viewer --observer --new-password-file " + password, 1);
            run(0, "topic create orders --partitions 1 --standby-replicas 2", 1);
            run(0, "topic create scratch --partitions 1 --standby-replicas 0", 1);
            run(0, "produce orders before", 1);
            sites.awaitCopied();
            Nodes.awaitMetadataSpread(cluster.running());
            refusesWhileNodesAnswer();
            cluster.stop(3);
            try (BrokerNode restarted = nodeThree()) {
                restarted.start();
                previewsWithoutTheActiveSite(restarted);
                excludesASecondOperator(restarted);
                failsAfterTheCoordinatorHasFinished(restarted);
            }
            try (BrokerNode waiting = nodeThree()) {
                finishesFromANodeThatStartsWithAPlan(waiting);
                servesAndCanBeRepeated();
            }
        } finally {
            background.shutdownNow();
        }
    }

    private void refusesWhileNodesAnswer() {
        NodeView before = cluster.node(2).view();
        assertThat(run(1, "site promote b --confirm", 1, 2)).contains("still answers", address(1));
        assertThat(run(1, "site promote a --confirm", 2, 1)).contains("already active");
        assertThat(run(1, "site promote c --confirm", 2)).contains("node 2 is in site b");
        cluster.stop(1);
        assertThat(run(1, PROMOTE, 1, 2)).contains("still answers", address(4));
        assertThat(cluster.node(2).view()).as("not restarted").isSameAs(before);
        cluster.stop(4);
    }

    private void previewsWithoutTheActiveSite(BrokerNode three) throws Exception {
        assertThat(run(1, PROMOTE + " --user viewer --password-file " + password, 3))
                .contains("administrator");
        assertThat(run(3, "site promote b", 3)).contains("node 4 does not answer", "--lost-nodes");
        assertThat(run(0, PREVIEW + " --json", 3)).contains("\"state\":\"planned\"", "\"lostNodes\":[1,4]");
        assertThat(run(1, PREVIEW + " --confirm", 2))
                .containsPattern("scratch +0 +empty")
                .contains("add --allow-empty");
        assertThat(run(0, "site status --json", 3)).contains("\"activeSite\":\"a\"");
        assertThat(files(2).isPending() || files(3).isPending()).isFalse();
        assertThat(get(three, "/metrics")).startsWith("200");
    }

    private void excludesASecondOperator(BrokerNode three) throws Exception {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        CompletableFuture<Void> proceed = new CompletableFuture<>();
        NodeInternals.beforeRecoveryWrite(three, () -> {
            reached.complete(null);
            proceed.join();
            throw new IllegalStateException("injected failure");
        });
        Future<String> first = background.submit(() -> run(3, PROMOTE, 2));
        Future<String> same;
        try {
            Nodes.await("node 3 is about to store the plan", reached::isDone);
            assertThat(get(three, "/health/live")).startsWith("200");
            assertThat(get(three, "/health/ready")).startsWith("503 paused");
            assertThat(get(three, "/metrics")).startsWith("503");
            assertThat(run(1, PREVIEW, 2)).contains("node 2 is running another");
            assertThat(run(1, PROMOTE, 3)).contains("node 2 is running another");
            ByteArrayOutputStream shown = new ByteArrayOutputStream();
            same = background.submit(() -> run(shown, 3, PROMOTE, 2));
            Nodes.await("the same command joins", () -> shown.toString(UTF_8).contains("carrying out"));
        } finally {
            proceed.complete(null);
        }
        assertThat(List.of(first.get(), same.get()))
                .allSatisfy(
                        output -> assertThat(output).contains("injected failure", "nodes [2] have an unfinished plan"));
    }

    private void failsAfterTheCoordinatorHasFinished(BrokerNode three) {
        NodeInternals.beforeRecoveryWrite(three, () -> {
            if (files(3).isStarted()) {
                throw new IllegalStateException("injected failure");
            }
        });
        assertThat(run(3, PROMOTE, 2)).contains("nodes [3] have an unfinished plan");
        assertThat(files(2).finished()).hasSize(1);
    }

    private void finishesFromANodeThatStartsWithAPlan(BrokerNode three) throws Exception {
        Future<?> started = background.submit(() -> {
            three.start();
            return null;
        });
        Nodes.await(
                "node 3 waits",
                () -> three.httpPort() > 0 && get(three, "/health/ready").contains("repeat raftmq site promote"));
        assertThat(run(0, PROMOTE, 3)).contains("The promotion is complete");
        started.get();
    }

    private void servesAndCanBeRepeated() throws Exception {
        Nodes.await(
                "node 2 knows",
                () -> apiOf(cluster.node(2)).image().sites().active().equals("b"));
        NodeView before = cluster.node(2).view();
        assertThat(run(0, PROMOTE + " --json", 2)).contains("\"state\":\"done\"", "\"lostNodes\":[1,4]");
        assertThat(cluster.node(2).view()).as("not restarted").isSameAs(before);
        run(0, "produce orders after", 2, 3);
        assertThat(run(0, "consume orders --from earliest -n 2", 2, 3)).contains("before\nafter\n");
        assertThat(run(0, "cluster audit-log", 3).lines().filter(line -> line.contains("PROMOTE_SITE")))
                .allMatch(line -> line.contains("ops") && line.contains("site b"))
                .filteredOn(line -> !line.contains("unknown"))
                .hasSize(1);
    }

    private BrokerNode nodeThree() throws Exception {
        return new BrokerNode(
                Nodes.config(3, cluster.directory(3), cluster.settings(3)),
                (what, cause) -> {
                    throw new AssertionError(what, cause);
                },
                why -> {
                    throw new AssertionError(why);
                });
    }

    private RecoveryFiles files(int node) {
        return new RecoveryFiles(cluster.directory(node));
    }

    private String address(int node) {
        return "127.0.0.1:" + cluster.settings(node).get("client.port");
    }

    private String run(int status, String command, int... nodes) {
        return run(new ByteArrayOutputStream(), status, command, nodes);
    }

    private String run(ByteArrayOutputStream out, int status, String command, int... nodes) {
        String login = command.contains("--key-file") || command.contains("--user")
                ? ""
                : " --user ops --password-file " + password;
        String line = command + login + " --tls-authority " + authority.file() + " -b "
                + IntStream.of(nodes).mapToObj(this::address).collect(Collectors.joining(","));
        assertThat(RaftMqCli.run(out, out, line.split(" ")))
                .as("%s: %s", command, out)
                .isEqualTo(status);
        return out.toString(UTF_8);
    }

    private static String get(BrokerNode node, String path) throws IOException {
        HttpURLConnection http = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + node.httpPort() + path).toURL().openConnection();
        try (InputStream body = http.getResponseCode() < 400 ? http.getInputStream() : http.getErrorStream()) {
            return http.getResponseCode() + " " + new String(body.readAllBytes(), UTF_8);
        }
    }
}
