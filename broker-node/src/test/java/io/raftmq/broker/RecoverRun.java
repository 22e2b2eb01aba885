package io.raftmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.raft.RaftStoreOptions;
import io.raftmq.store.raft.StoppedStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine;

/** A run of {@code raftmq recover} on a stopped node of a test cluster. */
record RecoverRun(int status, String output) {
    static RecoverRun on(TestCluster cluster, int node, String... options) {
        return on(cluster, node, new StringWriter(), options);
    }

    /** Runs the runbook's command for the other survivors; returns once it listens. */
    static CompletableFuture<RecoverRun> waitOn(TestCluster cluster, int node) throws Exception {
        String prefix = "raftmq recover --config node.properties ";
        String[] options = Files.readAllLines(Path.of("../docs/operations/lost-majority.md")).stream()
                .map(String::strip)
                .filter(line -> line.startsWith(prefix))
                .findFirst()
                .orElseThrow()
                .substring(prefix.length())
                .split(" ");
        StringWriter output = new StringWriter();
        CompletableFuture<RecoverRun> result = CompletableFuture.supplyAsync(
                () -> on(cluster, node, output, options), task -> new Thread(task).start());
        Nodes.await("node " + node + " waits", () -> output.toString().contains("is waiting") || result.isDone());
        assertThat(result).isNotDone();
        return result;
    }

    private static RecoverRun on(TestCluster cluster, int node, StringWriter output, String... options) {
        Path file = cluster.directory(node).resolveSibling(node + ".properties");
        List<String> lines = new ArrayList<>(
                List.of("node.id=" + node, "data.dir=" + cluster.directory(node), "log.segment.bytes=16MiB"));
        cluster.settings(node).forEach((key, value) -> lines.add(key + "=" + value));
        try {
            Files.write(file, lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        int status = new CommandLine(new RecoverCommand())
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(Stream.concat(Stream.of("--config", file.toString()), Stream.of(options))
                        .toArray(String[]::new));
        return new RecoverRun(status, output.toString());
    }

    /** Makes the copy on the stopped node 1 unusable. */
    static void makeUnusable(TestCluster cluster, GroupId id) {
        change(cluster, 1, store -> store.setAside(id));
    }

    static void change(TestCluster cluster, int node, Consumer<StoppedStore> change) {
        RaftStoreOptions options = RaftStoreOptions.of(
                cluster.directory(node).resolve("store"), "test", new PeerAddress("127.0.0.1", 1, 0));
        try (StoppedStore store = StoppedStore.open(
                options.withCommitLog(options.commitLog().withSegments(16 << 20, 1 << 20)), (what, cause) -> {
                    throw new AssertionError(what, cause);
                })) {
            change.accept(store);
        }
    }
}
