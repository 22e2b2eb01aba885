package io.raftmq.rocketmq;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The cluster under test. All tests of a run share one, with {@code -Drocketmq.nodes} nodes (default 3). With
 * {@code -Drocketmq.external=127.0.0.1:PORT} they use a real RocketMQ at that name server address instead.
 */
public final class Broker implements AutoCloseable {
    /** The number of event loops for every node whose test needs no particular one; null if it is not given. */
    static final String FORCED_LOOPS = System.getProperty("chaos.loops");

    /** A setting for fault and contract tests. The default follows the cores, so a small machine would test only one event loop. */
    public static final String SEVERAL_LOOPS = "node.loops=" + (FORCED_LOOPS == null ? "4" : FORCED_LOOPS);

    private static final String EXTERNAL = System.getProperty("rocketmq.external", "");
    private static final Path DEPLOY =
            Path.of(System.getProperty("raftmq.deploy")).toAbsolutePath().normalize();
    private static final Path WORK = ClientEnvironment.WORK;
    /** Held until the JVM exits. */
    private static final List<ServerSocket> RESERVED = new CopyOnWriteArrayList<>();

    /** Keeps a busy machine from causing elections. The chaos tests start their own clusters, with the default. */
    private static final String PAUSE_TOLERANCE = "raft.pause-tolerance=";

    private static Broker shared;

    private final Path dir;
    private final String status;

    /** What the commands need to reach a cluster with access control or TLS. */
    private final Map<String, String> environment = new HashMap<>();

    private volatile Path scripts = DEPLOY;

    private Broker() {
        dir = null;
        status = "\"namesrv\":\"" + EXTERNAL + "\"";
    }

    private Broker(Path scripts, String name, int nodes, int standby, String... settings) {
        this.scripts = scripts;
        dir = WORK.resolve(name);
        if (Files.exists(dir.resolve("cluster.conf"))) {
            cluster("wipe");
        }
        List<String> start = new ArrayList<>(List.of(
                "start",
                "--nodes",
                "" + nodes,
                "--base-port",
                "" + freeBasePort(),
                "--set",
                "log.segment.bytes=32MiB"));
        if (scripts.equals(DEPLOY) && Arrays.stream(settings).noneMatch(each -> each.startsWith(PAUSE_TOLERANCE))) {
            start.addAll(List.of("--set", PAUSE_TOLERANCE + "10s"));
        }
        if (!scripts.equals(DEPLOY)) {
            // A release sees how full the host's disk really is.
            start.addAll(List.of("--set", "disk.trim.percent=99", "--set", "disk.refuse.percent=100"));
        }
        if (standby > 0) {
            start.addAll(List.of("--standby", "" + standby));
        }
        if (FORCED_LOOPS != null) {
            start.addAll(List.of("--set", SEVERAL_LOOPS));
        }
        for (String setting : settings) {
            start.addAll(List.of("--set", setting));
            String value = setting.substring(setting.indexOf('=') + 1);
            if (setting.startsWith("access.key-file=")) {
                environment.put("RAFTMQ_KEY_FILE", value);
            } else if (setting.startsWith("client.tls.authority=")) {
                environment.put("RAFTMQ_TLS_AUTHORITY", value);
            }
        }
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        cluster(start.toArray(String[]::new));
        status = cluster("status", "--json");
    }

    public static synchronized Broker shared() {
        if (shared == null) {
            shared = isRaftMq() ? start("shared", Integer.getInteger("rocketmq.nodes", 3)) : new Broker();
        }
        return shared;
    }

    /** A RaftMQ cluster for one test class, with settings as KEY=VALUE. */
    public static Broker start(String name, int nodes, String... settings) {
        return new Broker(DEPLOY, name, nodes, 0, settings);
    }

    /** The same, with the scripts and jars in a release's deploy directory. */
    public static Broker startRelease(Path deploy, String name, int nodes, String... settings) {
        return new Broker(deploy, name, nodes, 0, settings);
    }

    /** A cluster whose first nodes are the active site a, and whose last are the standby site b. */
    public static Broker startSites(String name, int active, int standby, String... settings) {
        return new Broker(DEPLOY, name, active, standby, settings);
    }

    /** Nodes that start from now on run today's jars. */
    public void useCurrentBuild() {
        scripts = DEPLOY;
    }

    /** False against a real RocketMQ, where tests of intended differences expect its behaviour or are skipped. */
    public static boolean isRaftMq() {
        return EXTERNAL.isEmpty();
    }

    public String nameServers() {
        return String.join(";", values("namesrv"));
    }

    /** The addresses for native clients. */
    public String bootstrap() {
        return String.join(",", values("client"));
    }

    /** A text field of every node in the cluster's status. */
    public List<String> values(String key) {
        return Pattern.compile("\"" + key + "\":\"([^\"]*)\"")
                .matcher(status)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** The jars of the broker and the native client. */
    public static Path lib() {
        return DEPLOY.resolve("target/lib");
    }

    /** Runs a verb of deploy/cluster and returns its output. */
    public String cluster(String... arguments) {
        return run("cluster", List.of(arguments), List.of("--dir", dir.toString()));
    }

    /** Holds nN.pid, nN.log and the directory nN of each node. */
    public Path directory() {
        return dir;
    }

    /** What all nodes have logged. */
    public String logs() throws IOException {
        StringBuilder text = new StringBuilder();
        try (var files = Files.newDirectoryStream(dir, "n*.log")) {
            for (Path file : files) {
                text.append(new String(Files.readAllBytes(file), java.nio.charset.StandardCharsets.UTF_8));
            }
        }
        return text.toString();
    }

    /** Runs the raftmq command and returns its output. */
    public String raftmq(String... arguments) {
        return run("raftmq", List.of("--bootstrap", bootstrap()), List.of(arguments));
    }

    /** Runs raftmq recover on a stopped node. */
    public void recover(int node, String... options) {
        run(
                "raftmq",
                List.of(
                        "recover",
                        "--config",
                        dir.resolve("n" + node + "/node.properties").toString()),
                List.of(options));
    }

    @Override
    public void close() {
        if (dir != null) {
            cluster("stop");
        }
    }

    private String run(String script, List<String> first, List<String> second) {
        List<String> command = new ArrayList<>(List.of(scripts.resolve(script).toString()));
        command.addAll(first);
        command.addAll(second);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        builder.environment().put("RAFTMQ_NO_BUILD", "yes");
        builder.environment().put("RAFTMQ_START_SECONDS", "240");
        builder.environment().computeIfAbsent("RAFTMQ_JVM_OPTS", name -> BrokerClasses.jvmOptions(DEPLOY));
        try {
            Process process = builder.start();
            String output =
                    new String(process.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
            if (process.onExit().join().exitValue() != 0) {
                throw new AssertionError(command + " failed:\n" + output);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Below the range from which the system takes ports for outgoing connections. No node uses the base port itself, so a socket
     * on it reserves the block against clusters that start at the same time, in this JVM or another.
     */
    public static int freeBasePort() {
        for (int base = 12_000; base < 20_000; base += 200) {
            if (reserve(base) && IntStream.rangeClosed(base + 1, base + 29).allMatch(Broker::isFree)) {
                return base;
            }
        }
        throw new AssertionError("no free block of ports from 12000 to 19999");
    }

    private static boolean reserve(int port) {
        try {
            return RESERVED.add(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
        } catch (IOException inUse) {
            return false;
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }
}
