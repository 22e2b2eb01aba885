package io.raftmq.chaos.nemesis;

import io.raftmq.chaos.cluster.ClusterException;
import io.raftmq.chaos.cluster.Health;
import io.raftmq.chaos.cluster.NodeReplicas;
import io.raftmq.chaos.cluster.Pace;
import io.raftmq.chaos.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** The nodes during replication faults: takes them down, brings them back, and waits while some of them are down. */
final class Nodes {
    /** For what the liveness checker does not cover, such as a move that never ends. */
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final ProcessCluster cluster;
    private final Traffic traffic;
    private final Impairments impairments;
    private final Set<Integer> down = new HashSet<>();

    Nodes(ProcessCluster cluster, Traffic traffic, Impairments impairments) {
        this.cluster = cluster;
        this.traffic = traffic;
        this.impairments = impairments;
    }

    /** Those that were not taken down, by id. */
    List<Integer> up() {
        return IntStream.rangeClosed(1, cluster.size())
                .boxed()
                .filter(node -> !down.contains(node))
                .toList();
    }

    Evidence kill(int node) {
        boolean ran = cluster.process(node).alive();
        down.add(node);
        cluster.kill(node);
        boolean gone = ran && !cluster.process(node).alive();
        return Evidence.of(gone, "pid " + cluster.process(node).pid() + (gone ? " is gone" : " was not killed"));
    }

    /** Starts a node and returns at once. */
    void launch(int node) {
        cluster.launch(node);
        down.remove(node);
    }

    /** Deletes the data of a node that is down; it is impaired until {@link #awaitRefilled}. */
    Evidence wipe(int node) {
        impairments.impair(node);
        int segments = StoreFile.SEGMENT.in(cluster.layout().node(node).data()).size();
        cluster.wipe(node);
        boolean gone = !Files.exists(cluster.layout().node(node).data());
        return Evidence.of(segments > 0 && gone, "its data directory with " + segments + " segments was deleted");
    }

    /** The manual's condition for touching the next node. */
    void awaitRefilled(int node) {
        awaitReady(node);
        impairments.restore(node);
    }

    void awaitReady(int node) {
        await("node " + node + " is ready", () -> Health.ready(cluster.layout().node(node)));
    }

    /** Returns when every partition serves with the nodes that are up now. */
    void awaitServed() {
        long since = System.nanoTime();
        await("every partition serves with nodes " + up(), () -> traffic.isServedSince(since));
    }

    /** Empty for a node that is down or does not answer. */
    Optional<NodeReplicas> replicas(int node) {
        return down.contains(node)
                ? Optional.empty()
                : NodeReplicas.of(cluster.layout().node(node));
    }

    /** How often the node has logged that it erased its replica of the group. */
    long erasures(int node, String group) {
        try (var lines = Files.lines(cluster.layout().node(node).log(), StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.contains("group " + group + ":") && line.endsWith("and is erased"))
                    .count();
        } catch (IOException e) {
            throw new ClusterException("cannot read the log of node " + node, e);
        }
    }

    /** Throws when a node ends by itself, liveness is violated, or the condition does not come to hold. */
    void await(String what, BooleanSupplier condition) {
        Pace.await(
                PATIENCE,
                () -> {
                    if (condition.getAsBoolean()) {
                        return true;
                    }
                    up().forEach(this::requireRunning);
                    traffic.requireLiveness();
                    return false;
                },
                () -> what);
    }

    private void requireRunning(int node) {
        if (!cluster.process(node).alive()) {
            throw new ClusterException("node " + node + " has exited; its log:\n"
                    + cluster.process(node).logTail());
        }
    }

    /** After a failure: starts what was taken down, so that the logs can be read and judged. */
    void launchAll() {
        List.copyOf(down).forEach(this::launch);
    }
}
