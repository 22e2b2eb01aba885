package io.raftmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.ConfigException;
import io.raftmq.meta.model.Node;
import io.raftmq.simulation.Host;
import io.raftmq.simulation.Simulation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Starts nodes for tests, on free ports. */
final class Nodes {
    private static final int PORTS = 5_000;
    /** The two test JVMs that run at once have separate ranges. */
    private static final int FIRST_PORT = 21_000 + PORTS * (Integer.getInteger("test.fork", 0) % 2);

    private static final AtomicInteger NEXT_PORT = new AtomicInteger(
            Simulation.isActive() ? 0 : (int) (ProcessHandle.current().pid() * 31 % PORTS));

    private static final Queue<AssertionError> FATAL_ERRORS = new ConcurrentLinkedQueue<>();

    private Nodes() {}

    /**
     * A port nobody listens on, never the same twice. Below the range from which the system itself takes ports, so that no
     * outgoing connection gets it in between.
     */
    static int freePort() {
        while (true) {
            int port = FIRST_PORT + NEXT_PORT.getAndIncrement() % PORTS;
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (IOException inUse) {
                assertThat(NEXT_PORT.get())
                        .as("ports tried, the last one: %s", inUse)
                        .isLessThan(2 * PORTS);
            }
        }
    }

    static BrokerConfig config(int id, Path directory, Map<String, String> more) throws ConfigException {
        Map<String, String> texts = new HashMap<>(Map.of(
                "node.id", Integer.toString(id),
                "data.dir", directory.toString(),
                "client.port", "0",
                "raft.port", Integer.toString(freePort()),
                "http.port", "0",
                "log.segment.bytes", "16MiB",
                "node.loops", "2",
                "rocketmq.drain-time", "0s",
                "shutdown.transfer", "2s"));
        texts.putAll(more);
        return BrokerConfig.of(texts, Map.of());
    }

    static BrokerNode start(BrokerConfig config) throws Exception {
        return start(new Host("n" + config.nodeId()), config);
    }

    static BrokerNode start(Host host, BrokerConfig config) throws Exception {
        return host.call(() -> startOnCurrentHost(config));
    }

    private static BrokerNode startOnCurrentHost(BrokerConfig config) throws Exception {
        BrokerNode node = new BrokerNode(
                config,
                (what, cause) -> {
                    AssertionError error =
                            new AssertionError("fatal error of the node in " + config.dataDir() + ": " + what, cause);
                    FATAL_ERRORS.add(error);
                    throw error;
                },
                why -> {
                    throw new AssertionError(why);
                });
        boolean started = false;
        try {
            node.start();
            if (config.initialNodes().isEmpty()) {
                // Until then a new single node lists no nodes, and is at feature level 1.
                await(
                        "the node is registered",
                        () -> node.api()
                                .image()
                                .node(config.nodeId())
                                .filter(Node::registered)
                                .isPresent());
            }
            started = true;
            return node;
        } finally {
            if (!started) {
                node.close();
            }
        }
    }

    /** Fails if a node has reported an error since the last call that would have ended its process. */
    static void assertNoFatalErrors() {
        AssertionError first = FATAL_ERRORS.poll();
        FATAL_ERRORS.clear();
        if (first != null) {
            throw first;
        }
    }

    /** Waits until every node has applied the metadata that any of them has now. */
    static void awaitMetadataSpread(Collection<BrokerNode> nodes) throws Exception {
        long newest = nodes.stream()
                .mapToLong(node -> node.api().image().index())
                .max()
                .orElse(0);
        await(
                "metadata index " + newest + " on all nodes",
                () -> nodes.stream().allMatch(node -> node.api().image().index() >= newest));
    }

    /** Polls until the condition holds, and fails after 60 s. Long waits poll less often, to save CPU time. */
    static void await(String what, Callable<Boolean> condition) throws Exception {
        long start = System.nanoTime();
        while (!condition.call()) {
            long waitedMs = (System.nanoTime() - start) / 1_000_000;
            if (waitedMs > 60_000) {
                throw new AssertionError("not within 60 s: " + what);
            }
            Thread.sleep(Math.min(10 + waitedMs / 20, 100));
        }
    }
}
