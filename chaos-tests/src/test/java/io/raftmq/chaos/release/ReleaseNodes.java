package io.raftmq.chaos.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.ConfigException;
import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.cli.RaftMqCli;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/**
 * Nodes in this process, on the directories {@code n1}, {@code n2} and so on. A Raft address is part of the stored
 * configurations and cannot change, so each node has a loopback address of its own that other programs are unlikely to use.
 * The client port is fixed too, because a standby that starts alone cannot register a new one.
 */
final class ReleaseNodes implements AutoCloseable {
    static final List<Integer> IDS = List.of(1, 2, 3);
    static final int STANDBY = 4;
    static final List<Integer> WITH_STANDBY = List.of(1, 2, 3, STANDBY);
    static final Duration PATIENCE = Duration.ofMinutes(2);

    static final String CLUSTER_KEY = "the-cluster-key-of-these-test-nodes";

    /** Below the ports that the kernel and the other tests hand out. */
    private static final int RAFT_PORT = 9_457;

    private static final int CLIENT_PORT = 9_456;

    private final Map<Integer, BrokerNode> nodes = new TreeMap<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final Path keyFile;

    ReleaseNodes(Path directory, List<Integer> ids, Map<String, String> more) throws ConfigException, IOException {
        keyFile = Files.writeString(directory.resolve("key"), CLUSTER_KEY);
        Files.setPosixFilePermissions(keyFile, PosixFilePermissions.fromString("rw-------"));
        String initial = ids.stream()
                .map(id -> id + "@" + host(id) + ":" + RAFT_PORT + ":" + CLIENT_PORT)
                .collect(Collectors.joining(","));
        for (int id : ids) {
            Map<String, String> settings = new HashMap<>(more);
            settings.put("node.id", Integer.toString(id));
            settings.put("data.dir", directory.resolve("n" + id).toString());
            settings.put("listen.host", host(id));
            settings.put("raft.port", Integer.toString(RAFT_PORT));
            settings.put("client.port", Integer.toString(CLIENT_PORT));
            List.of("http.port", "grpc.port", "rocketmq.namesrv.port", "rocketmq.broker.port")
                    .forEach(port -> settings.put(port, "0"));
            settings.put("cluster.initial", initial);
            settings.put(
                    "tier.store",
                    Files.createDirectories(directory.resolve("tier")).toString());
            if (ids.contains(STANDBY)) {
                settings.put("node.site", id == STANDBY ? "b" : "a");
            }
            // Connections to any loopback address come from this one.
            settings.put("cluster.join-from", "127.0.0.1");
            settings.put("access", "require");
            settings.put("access.key-file", keyFile.toString());
            settings.put("log.segment.bytes", "16MiB");
            settings.put("log.spare.bytes", "0");
            // A full build machine must not make the nodes trim the messages or refuse sends.
            settings.put("disk.trim.percent", "99");
            settings.put("disk.refuse.percent", "100");
            settings.put("node.loops", "1");
            settings.put("shutdown.transfer", "1s");
            settings.put("rocketmq.drain-time", "0s");
            nodes.put(
                    id,
                    new BrokerNode(
                            BrokerConfig.of(settings, Map.of()),
                            (what, cause) -> faults.add(what + ": " + cause),
                            faults::add));
        }
    }

    /** Returns when all nodes are ready. */
    void start() throws InterruptedException, ExecutionException {
        launch();
        awaitReady();
    }

    /** Starts only the standby, and makes it the cluster. */
    void promoteStandby() throws InterruptedException, ExecutionException {
        IDS.forEach(this::stop);
        launch();
        run("site", "promote", "b", "--confirm", "--allow-empty");
        awaitReady();
    }

    private void launch() throws InterruptedException, ExecutionException {
        // Another build on this machine may be running the same test.
        Deadline.await(
                PATIENCE,
                () -> WITH_STANDBY.stream().allMatch(ReleaseNodes::raftAddressIsFree),
                () -> "port " + RAFT_PORT + " to be free on " + host(1) + " to " + host(STANDBY));
        ExecutorService starters = Executors.newCachedThreadPool();
        try {
            List<Future<?>> started = new ArrayList<>();
            for (BrokerNode node : nodes.values()) {
                started.add(starters.submit(() -> {
                    node.start();
                    return node;
                }));
            }
            for (Future<?> node : started) {
                node.get();
            }
        } finally {
            starters.shutdownNow();
        }
    }

    private void awaitReady() {
        nodes.forEach((id, node) -> Deadline.await(
                PATIENCE,
                () -> node.view().notReadyBecause().isEmpty(),
                () -> "node " + id + " to be ready: " + node.view().notReadyBecause()));
    }

    private String bootstrap() {
        return nodes.keySet().stream().map(id -> host(id) + ":" + CLIENT_PORT).collect(Collectors.joining(","));
    }

    RaftMqClient connect(String user, String password) {
        return RaftMqClient.connect(ClientOptions.builder(bootstrap())
                .credentials(user, password.toCharArray())
                .build());
    }

    List<BrokerNode> running() {
        return List.copyOf(nodes.values());
    }

    BrokerNode node(int id) {
        return nodes.get(id);
    }

    /** Runs a command with the cluster key. It must succeed. */
    void run(String... arguments) {
        run(0, arguments);
    }

    /** Returns the output of a command that must exit with this status. */
    String run(int status, String... arguments) {
        List<String> line = new ArrayList<>(List.of(arguments));
        line.addAll(List.of("-b", bootstrap(), "--key-file", keyFile.toString()));
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        assertThat(RaftMqCli.run(output, output, line.toArray(String[]::new)))
                .as("%s", output)
                .isEqualTo(status);
        return output.toString(StandardCharsets.UTF_8);
    }

    void stop(int id) {
        Objects.requireNonNull(nodes.remove(id)).close();
    }

    /** What a node reported as fatal. */
    List<String> faults() {
        return List.copyOf(faults);
    }

    private static String host(int id) {
        return "127.94.57." + id;
    }

    private static boolean raftAddressIsFree(int id) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(host(id), RAFT_PORT));
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }

    @Override
    public void close() {
        nodes.values().forEach(BrokerNode::close);
    }
}
