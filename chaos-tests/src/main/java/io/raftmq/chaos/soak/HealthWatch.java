package io.raftmq.chaos.soak;

import io.raftmq.chaos.cluster.Health;
import io.raftmq.chaos.cluster.NodeLayout;
import io.raftmq.chaos.cluster.NodeReplicas;
import io.raftmq.chaos.cluster.ProcessCluster;
import io.raftmq.chaos.history.HealthEvent.Placement;
import io.raftmq.chaos.history.HealthEvent.Quarantined;
import io.raftmq.chaos.history.HealthEvent.Sampled;
import io.raftmq.chaos.history.HealthEvent.StateMismatch;
import io.raftmq.chaos.history.History;
import io.raftmq.chaos.nemesis.Impairments;
import io.raftmq.client.Admin;
import io.raftmq.client.ClusterDescription;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicDescription;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Records the health of nodes and the placement of partitions twice a second, for the liveness checker, and what nodes report of
 * diverged replicas. Each of the three has a thread, so that a cluster that does not answer one question does not stop the others.
 */
final class HealthWatch implements AutoCloseable {
    private static final long SAMPLE_MILLIS = 500;
    private static final long METRICS_MILLIS = 2_500; // twice between two comparisons of the states
    private static final String MISMATCHES = "raftmq_state_mismatches_total";
    /** Runnable threads per core up to which the machine counts as running at full speed; the run itself causes that many. */
    private static final int USUAL_LOAD = 3;

    private final ProcessCluster cluster;
    private final Admin admin;
    private final List<String> topics;
    private final Impairments impairments;
    private final History history;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(3, task -> {
        Thread thread = new Thread(task, "health-watch");
        thread.setDaemon(true);
        return thread;
    });
    private final List<Future<?>> tasks = new ArrayList<>();
    private final Map<String, TopicDescription> described = new ConcurrentHashMap<>();
    private final Set<String> quarantinesSeen = new HashSet<>();
    private final Set<Long> pidsWithMismatches = new HashSet<>();
    private volatile Set<Integer> metadataVoters = Set.of();

    HealthWatch(ProcessCluster cluster, Admin admin, List<String> topics, Impairments impairments, History history) {
        this.cluster = cluster;
        this.admin = admin;
        this.topics = topics;
        this.impairments = impairments;
        this.history = history;
    }

    void start() {
        tasks.add(threads.scheduleWithFixedDelay(this::describe, 0, SAMPLE_MILLIS, TimeUnit.MILLISECONDS));
        tasks.add(threads.scheduleWithFixedDelay(this::sample, 0, SAMPLE_MILLIS, TimeUnit.MILLISECONDS));
        tasks.add(threads.scheduleWithFixedDelay(this::readMetrics, 0, METRICS_MILLIS, TimeUnit.MILLISECONDS));
    }

    /** Whether it has watched all the time: without samples the checkers would find nothing. */
    boolean isWatching() {
        return tasks.stream().noneMatch(Future::isDone);
    }

    private void describe() {
        try {
            topics.forEach(topic -> admin.describeTopic(topic).ifPresent(now -> described.put(topic, now)));
            metadataVoters = admin.describeCluster().nodes().stream()
                    .filter(ClusterDescription.Node::metaVoter)
                    .map(ClusterDescription.Node::id)
                    .collect(Collectors.toSet());
        } catch (RaftMqException unanswered) {
            // The last known placement stands.
        }
    }

    private void sample() {
        boolean corruption = impairments.hasCorruption();
        Set<Integer> healthy = new HashSet<>();
        Map<Integer, NodeReplicas> answers = new HashMap<>();
        for (NodeLayout node : healthyNodes()) {
            healthy.add(node.id());
            NodeReplicas.of(node).ifPresent(replicas -> answers.put(node.id(), replicas));
        }
        List<Placement> placements = new ArrayList<>();
        described
                .values()
                .forEach(topic ->
                        topic.partitions().forEach(partition -> placements.add(placement(topic, partition, answers))));
        double speed = speed(
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
                Runtime.getRuntime().availableProcessors());
        history.add(
                nanos -> new Sampled(nanos, speed, healthy, Set.copyOf(answers.keySet()), metadataVoters, placements));
        if (!corruption && !impairments.hasCorruption()) {
            answers.forEach(this::recordQuarantines);
        }
    }

    private static Placement placement(
            TopicDescription topic, TopicDescription.Partition partition, Map<Integer, NodeReplicas> answers) {
        String group = NodeReplicas.group(topic.uid(), partition.partition());
        Set<Integer> started = answers.entrySet().stream()
                .filter(answer -> answer.getValue().hasStarted(group))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        return new Placement(
                topic.name(),
                partition.partition(),
                Set.copyOf(partition.replicas()),
                Set.copyOf(partition.targetReplicas()),
                started);
    }

    /** @param load negative where the system does not report it */
    static double speed(double load, int cores) {
        return load <= USUAL_LOAD * cores ? 1 : USUAL_LOAD * cores / load;
    }

    private void recordQuarantines(int node, NodeReplicas replicas) {
        replicas.quarantined().forEach((group, why) -> {
            if (quarantinesSeen.add(node + " " + group)) {
                history.add(nanos -> new Quarantined(nanos, node, group, why));
            }
        });
    }

    private void readMetrics() {
        for (NodeLayout node : healthyNodes()) {
            try {
                long count = mismatches(Health.get(node, "/metrics"));
                if (count > 0
                        && pidsWithMismatches.add(cluster.process(node.id()).pid())) {
                    history.add(nanos -> new StateMismatch(nanos, node.id(), count));
                }
            } catch (IOException unreachable) {
                // It is starting or was just killed.
            }
        }
    }

    /** The sum of the counter over all of its labels, in Prometheus' text format. */
    static long mismatches(String metrics) {
        return metrics.lines()
                .filter(line -> line.startsWith(MISMATCHES + " ") || line.startsWith(MISMATCHES + "{"))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private List<NodeLayout> healthyNodes() {
        return cluster.layout().nodes().stream()
                .filter(node -> cluster.process(node.id()).alive() && !impairments.isImpaired(node.id()))
                .toList();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
