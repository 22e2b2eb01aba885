package io.raftmq.rocketmq.combination;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftmq.chaos.tier.TierProbe;
import io.raftmq.client.MoveProgress;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.rocketmq.combination.TrackedMessage.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What is required of the replicas and the object store. */
record ClusterChecks(Cluster cluster) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int CATCH_UP_SECONDS = 60;
    private static final int REPLICAS = 3;

    private record Replica(String partition, int node, long applied, long firstIndex) {}

    /** A site with fewer nodes than replicas keeps vacancies, which count as moves. */
    void awaitMoves() throws Exception {
        if (cluster.running().size() < REPLICAS) {
            return;
        }
        cluster.timeline.within(
                CATCH_UP_SECONDS,
                () -> assertThat(cluster.admin().moveProgress()).matches(MoveProgress::done, "done"));
    }

    /** Waits until each running replica has applied and trimmed as much as any replica of its partition has now. */
    void awaitReplicas() throws Exception {
        List<Replica> before = new ArrayList<>();
        cluster.timeline.within(CATCH_UP_SECONDS, () -> {
            List<Replica> now = replicas();
            if (before.isEmpty()) {
                before.addAll(now);
            }
            List<String> behind = now.stream()
                    .flatMap(replica -> before.stream()
                            .filter(other -> other.partition().equals(replica.partition())
                                    && (other.applied() > replica.applied()
                                            || other.firstIndex() > replica.firstIndex()))
                            .map(other -> replica + " is behind " + other))
                    .toList();
            assertThat(behind).isEmpty();
        });
    }

    /** Those that the metadata places on running nodes. */
    private List<Replica> replicas() throws IOException {
        Map<Integer, Map<String, JsonNode>> reported = new TreeMap<>();
        for (int node : cluster.running()) {
            JsonNode status = JSON.readTree(TierProbe.get(cluster.http(node), "/status"));
            assertThat(status.required("quarantined"))
                    .as("quarantined on node " + node)
                    .isEmpty();
            reported.put(node, new HashMap<>());
            status.required("partitions")
                    .forEach(
                            row -> reported.get(node).put(row.get("topic").asText() + "/" + row.get("partition"), row));
        }
        List<Replica> replicas = new ArrayList<>();
        for (String topic : cluster.admin().listTopics()) {
            for (var partition :
                    cluster.admin().describeTopic(topic).orElseThrow().partitions()) {
                String name = topic + "/" + partition.partition();
                assertThat(partition.leader()).as("the leader of " + name).isIn(reported.keySet());
                reported.forEach((node, rows) -> {
                    if (partition.replicas().contains(node)
                            || partition.standbys().contains(node)) {
                        assertThat(rows.keySet())
                                .as("the replicas on node " + node)
                                .contains(name);
                        replicas.add(new Replica(
                                name,
                                node,
                                rows.get(name).required("applied").asLong(),
                                rows.get(name).required("first_index").asLong()));
                    }
                });
            }
        }
        return replicas;
    }

    /** The nodes compare hashes of their replicas throughout the history. */
    void compareReplicas() throws Exception {
        awaitReplicas();
        if (cluster.serving.size() > 1) {
            cluster.timeline.within(
                    CATCH_UP_SECONDS,
                    () -> assertThat(probe().total("raftmq_state_checks_total"))
                            .as("state checks")
                            .isPositive());
        }
        assertThat(probe().total("raftmq_state_mismatches_total"))
                .as("state mismatches")
                .isZero();
        assertThat(cluster.broker.logs().lines().filter(line -> line.contains("state mismatch")))
                .isEmpty();
    }

    /** Ends the checks of Raft's invariants, which do not hold across a promotion or a return to older disks. */
    void endRaftChecks() {
        cluster.raft.close();
        assertThat(cluster.raft.violations()).isEmpty();
        assertThat(cluster.raft.looks()).as("looks at replicas").isPositive();
    }

    /** An archive is one chain of objects, and goes with its topic. Retention leaves gaps, and a promotion the old site's last uploads. */
    void awaitNoOrphans() throws Exception {
        for (WorkloadPlan workload : cluster.plan.workloads()) {
            if (workload.has(Feature.TIER)) {
                if (!workload.has(Feature.RETENTION) && cluster.plan.standby() != Plan.Standby.PROMOTION) {
                    probe().awaitNoOrphans(workload.name(), Duration.ofMillis(cluster.timeline.now()));
                }
                cluster.admin().deleteTopic(workload.name());
            }
        }
        cluster.timeline.within(
                CATCH_UP_SECONDS, () -> assertThat(cluster.store.keys("")).allMatch(key -> key.startsWith("marker/")));
    }

    /** A new group gets all urgent messages of an idle partition before any other. The workload's own group seldom has a backlog. */
    void checkPriorities(WorkloadPlan workload) {
        Map<Integer, List<Boolean>> urgent = new TreeMap<>();
        var options = SimpleConsumerOptions.builder(workload.name() + "-late")
                .subscribe(workload.name())
                .startFrom(StartFrom.earliest());
        try (SimpleConsumer consumer = cluster.site().nativeClient().simpleConsumer(options.build())) {
            Stream.generate(() -> consumer.receive(1, Duration.ofHours(1), Duration.ofSeconds(2)))
                    .takeWhile(received -> !received.isEmpty())
                    .flatMap(List::stream)
                    .forEach(message -> urgent.computeIfAbsent(message.partition(), partition -> new ArrayList<>())
                            .add(message.bodyAsString().endsWith(Kind.URGENT.name())));
        }
        assertThat(urgent)
                .as("which messages of each partition were urgent")
                .matches(all -> workload.has(Feature.RETENTION) || !all.isEmpty())
                .allSatisfy((partition, order) -> assertThat(order).isSortedAccordingTo(Comparator.reverseOrder()));
    }

    TierProbe probe() {
        return new TierProbe(
                cluster.admin(), cluster.running().stream().map(cluster::http).toList(), cluster.store);
    }
}
