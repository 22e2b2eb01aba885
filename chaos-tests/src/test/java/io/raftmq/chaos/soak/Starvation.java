package io.raftmq.chaos.soak;

import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.chaos.cluster.ProcessCluster;
import io.raftmq.chaos.machine.CpuQuota;
import io.raftmq.chaos.workload.Topics;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/**
 * Limits every node to a tenth of a core, and pauses first all nodes and then the metadata leader. After each pause the cluster must
 * settle while it is still throttled: it commits to the metadata and to every partition, and no leader changes meanwhile.
 */
final class Starvation {
    private static final String TOPIC = "starved";
    private static final int PERCENT = 10;
    private static final int SENDS_AT_ONCE = 20;
    private static final Duration PAUSE = Duration.ofSeconds(3);
    /** Only ends a run that never settles. The time that settling takes depends on the host. */
    private static final Duration LIMIT = Duration.ofMinutes(10);

    private final ProcessCluster cluster;
    private final RaftMqClient client;
    private final Producer producer;
    private final int partitions;
    private int metadataChanges;
    private int metadataLeader;
    private String obstacle = "";

    private Starvation(ProcessCluster cluster, RaftMqClient client, Producer producer, int partitions) {
        this.cluster = cluster;
        this.client = client;
        this.producer = producer;
        this.partitions = partitions;
    }

    /** Throws if the cluster does not settle. */
    static void requireSettling(ProcessCluster cluster, int partitions) throws InterruptedException {
        try (RaftMqClient client = RaftMqClient.connect(cluster.bootstrap());
                Producer producer = client.producer()) {
            client.admin()
                    .createTopic(TOPIC, partitions, TopicSettings.defaults().withReplicationFactor(3));
            new Starvation(cluster, client, producer, partitions).run();
            client.admin().deleteTopic(TOPIC);
        }
    }

    private void run() throws InterruptedException {
        awaitSettled("the topic's creation");
        List<Integer> nodes = IntStream.rangeClosed(1, cluster.size()).boxed().toList();
        List<CpuQuota> quotas = new CopyOnWriteArrayList<>();
        // Control groups would outlive an interrupted run.
        Thread onExit = new Thread(() -> quotas.forEach(CpuQuota::close), "cpu-quota-cleanup");
        Runtime.getRuntime().addShutdownHook(onExit);
        try {
            nodes.forEach(node -> quotas.add(CpuQuota.of(cluster.process(node).pid(), PERCENT)));
            pause(nodes);
            awaitSettled("a pause of all nodes");
            pause(List.of(metadataLeader));
            awaitSettled("a pause of the metadata leader");
            System.out.println("starvation: throttled in "
                    + quotas.stream().map(CpuQuota::throttledPeriods).toList() + " periods");
        } finally {
            quotas.forEach(CpuQuota::close);
            Runtime.getRuntime().removeShutdownHook(onExit);
        }
    }

    private void pause(List<Integer> nodes) throws InterruptedException {
        try {
            nodes.forEach(cluster::pause);
            Thread.sleep(PAUSE.toMillis());
        } finally {
            nodes.forEach(cluster::resume);
        }
    }

    private void awaitSettled(String event) {
        long start = System.nanoTime();
        Deadline.await(LIMIT, this::isSettled, () -> "the cluster to settle after " + event + ": " + obstacle);
        System.out.println("starvation: " + partitions + " partitions settled "
                + (System.nanoTime() - start) / 1_000_000 + " ms after " + event);
    }

    private boolean isSettled() {
        try {
            List<Long> terms = terms();
            metadataLeader = client.admin().describeCluster().metaLeader();
            sendToEveryPartition();
            client.admin()
                    .alterTopic(TOPIC, 0, TopicSettings.defaults().withRetention(Duration.ofHours(++metadataChanges)));
            obstacle = "leaders keep changing";
            return metadataLeader > 0
                    && metadataLeader == client.admin().describeCluster().metaLeader()
                    && terms.equals(terms());
        } catch (RaftMqException unavailable) {
            obstacle = unavailable.toString();
            return false;
        }
    }

    private void sendToEveryPartition() {
        for (int first = 0; first < partitions; first += SENDS_AT_ONCE) {
            producer.sendBatch(IntStream.range(first, Math.min(partitions, first + SENDS_AT_ONCE))
                    .mapToObj(partition -> Message.builder(TOPIC)
                            .partition(partition)
                            .body(new byte[1])
                            .build())
                    .toList());
        }
    }

    private List<Long> terms() {
        return Topics.partitions(client, TOPIC).stream()
                .map(partition -> partition.leaderTerm())
                .toList();
    }
}
