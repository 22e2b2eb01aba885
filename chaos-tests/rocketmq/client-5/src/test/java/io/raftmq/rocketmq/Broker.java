package io.raftmq.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.simulation.Host;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The cluster under test. Most tests share one, with {@code -Drocketmq.nodes} nodes (default 3). With
 * {@code -Drocketmq.external=127.0.0.1:PORT} they use a real RocketMQ at that name server address instead.
 */
public final class Broker implements AutoCloseable {
    /** The number of event loops for every node whose test needs no particular one; null if it is not given. */
    static final String FORCED_LOOPS = System.getProperty("chaos.loops");

    /** A setting for fault and contract tests. The default follows the cores, so a small machine would test only one event loop. */
    public static final String SEVERAL_LOOPS = "node.loops=" + (FORCED_LOOPS == null ? "4" : FORCED_LOOPS);

    static final Path DEPLOY =
            Path.of(System.getProperty("raftmq.deploy")).toAbsolutePath().normalize();

    private static final String EXTERNAL = System.getProperty("rocketmq.external", "");

    private static Broker shared;

    // Both are null for an external RocketMQ.
    private final BrokerLayout layout;
    private final BrokerNodes nodes;
    private final AtomicBoolean closed = new AtomicBoolean();

    private Broker(BrokerLayout layout, BrokerNodes nodes) {
        this.layout = layout;
        this.nodes = nodes;
    }

    public static synchronized Broker shared() {
        if (shared == null || shared.closed.get()) {
            shared = isRaftMq() ? start("shared", Integer.getInteger("rocketmq.nodes", 3)) : new Broker(null, null);
        }
        return shared;
    }

    /** Starts a cluster in this JVM. A setting is KEY=VALUE, or N:KEY=VALUE for node N alone. */
    public static Broker start(String name, int nodes, String... settings) {
        return startSites(name, nodes, 0, settings);
    }

    /** Starts a cluster in this JVM whose first nodes are the active site a, and whose last are the standby site b. */
    public static Broker startSites(String name, int active, int standby, String... settings) {
        BrokerLayout layout = new BrokerLayout(name, active, standby, settings);
        return open(layout, new BrokerHosts(layout));
    }

    /** Starts a cluster of processes with deploy/cluster. It needs real time. */
    public static Broker startProcesses(String name, int nodes, String... settings) {
        return startRelease(DEPLOY, name, nodes, settings);
    }

    /** The same, with the scripts and jars in a release's deploy directory. */
    public static Broker startRelease(Path deploy, String name, int nodes, String... settings) {
        BrokerLayout layout = new BrokerLayout(name, nodes, 0, settings);
        return open(layout, new BrokerProcesses(deploy, layout));
    }

    private static Broker open(BrokerLayout layout, BrokerNodes nodes) {
        Broker broker = new Broker(layout, nodes);
        BrokerExtension.OPEN.add(broker);
        try {
            nodes.create();
            return broker;
        } catch (RuntimeException | AssertionError e) {
            try (broker) {
                throw e;
            }
        }
    }

    /** False against a real RocketMQ, where tests of intended differences expect its behaviour or are skipped. */
    public static boolean isRaftMq() {
        return EXTERNAL.isEmpty();
    }

    /** The jars of the broker and the native client. */
    public static Path lib() {
        return DEPLOY.resolve("target/lib");
    }

    /** Reserves the 199 ports above the result until the JVM exits. */
    public static int freeBasePort() {
        return BrokerPorts.reserve();
    }

    /** The ids of all nodes, running or not. */
    public List<Integer> nodes() {
        return layout.ids();
    }

    public String nameServers() {
        return String.join(";", values("namesrv"));
    }

    /** The addresses for native clients. */
    public String bootstrap() {
        return String.join(",", values("client"));
    }

    /** Every node's address of a kind: client, raft, http, namesrv or grpc. */
    public List<String> values(String kind) {
        if (layout == null) {
            return kind.equals("namesrv") ? List.of(EXTERNAL) : List.of();
        }
        return nodes().stream().map(node -> layout.address(kind, node)).toList();
    }

    /** Holds the logs, the directory nN of each node, and nN.pid for a process. */
    public Path directory() {
        return layout.directory();
    }

    /** What all nodes have logged. */
    public String logs() throws IOException {
        StringBuilder text = new StringBuilder();
        try (var files = Files.newDirectoryStream(directory(), "n*.log")) {
            for (Path file : files) {
                text.append(new String(Files.readAllBytes(file), UTF_8));
            }
        }
        return text.toString();
    }

    /** Runs the raftmq command and returns its output. Throws AssertionError, with the output, if it fails. */
    public String raftmq(String... arguments) {
        List<String> line = new ArrayList<>(List.of("--bootstrap", bootstrap()));
        layout.setting("access.key-file").ifPresent(file -> line.add("--key-file=" + file));
        layout.setting("client.tls.authority").ifPresent(file -> line.add("--tls-authority=" + file));
        line.addAll(List.of(arguments));
        return nodes.raftmq(line);
    }

    /** Runs raftmq recover on a stopped node, and returns its output. */
    public String recover(int node, String... options) {
        List<String> line = new ArrayList<>(
                List.of("recover", "--config", layout.configFile(node).toString()));
        line.addAll(List.of(options));
        return nodes.raftmq(line);
    }

    /** Sends SIGKILL to processes. A node in this JVM closes without a drain or a leadership transfer, once it is not frozen. */
    public void kill(int... ids) {
        nodes.kill(ids);
    }

    /** Stops the nodes gracefully, all at once. */
    public void stop(int... ids) {
        nodes.stop(ids);
    }

    /** Stops the nodes if they run, starts them, and waits until they are ready. */
    public void restart(int... ids) {
        nodes.restart(ids);
    }

    /** Stops the nodes and deletes their data. */
    public void wipe(int... ids) {
        nodes.wipe(ids);
    }

    // Only for nodes in this JVM.

    /** A node keeps its host, and so its faults, across restarts. */
    public Host host(int node) {
        return hosts().host(node);
    }

    /** Returns at once. It needs virtual time. */
    public void freeze(int node, Duration duration) {
        host(node).freeze(duration);
    }

    public boolean isRunning(int node) {
        return hosts().isRunning(node);
    }

    /** Starts those of the nodes that do not run, without waiting for them. */
    public void launch(int... ids) {
        hosts().launch(ids);
    }

    public void awaitReady(int... ids) {
        hosts().awaitReady(ids);
    }

    /** Adds or replaces settings for later starts. */
    public void set(String... settings) {
        hosts().set(settings);
    }

    /** Why the node has stopped by itself or could not start. A failure that was taken does not fail the test. */
    public Optional<Throwable> takeFailure(int node) {
        return hosts().takeFailure(node);
    }

    // Only for processes.

    /** Runs a verb of deploy/cluster and returns its output. */
    public String cluster(String... arguments) {
        return processes().cluster(List.of(arguments));
    }

    /** Nodes that start from now on run the current build's jars. */
    public void useCurrentBuild() {
        processes().useCurrentBuild();
    }

    /** Stops all nodes. Throws AssertionError if one has failed. */
    @Override
    public void close() {
        if (nodes != null && !closed.getAndSet(true)) {
            BrokerExtension.OPEN.remove(this);
            nodes.close();
            BrokerPorts.release(layout.basePort());
            assertNoFailure();
            if (nodes instanceof BrokerProcesses) {
                assertNoFatalErrorLogged();
            }
        }
    }

    private void assertNoFatalErrorLogged() {
        try {
            assertThat(logs().lines().filter(line -> line.contains(" fatal: "))).isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void assertNoFailure() {
        if (nodes instanceof BrokerHosts hosts) {
            hosts.assertNoFailure();
        }
    }

    private BrokerHosts hosts() {
        if (nodes instanceof BrokerHosts hosts) {
            return hosts;
        }
        throw new IllegalStateException("this needs nodes in the test's JVM: use Broker.start");
    }

    private BrokerProcesses processes() {
        if (nodes instanceof BrokerProcesses processes) {
            return processes;
        }
        throw new IllegalStateException("this needs processes: use Broker.startProcesses");
    }
}
