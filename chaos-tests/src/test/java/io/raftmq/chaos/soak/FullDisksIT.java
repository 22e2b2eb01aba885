package io.raftmq.chaos.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.chaos.cluster.Equipment;
import io.raftmq.chaos.cluster.Pace;
import io.raftmq.chaos.cluster.ProcessCluster;
import io.raftmq.chaos.cluster.SharedClassArchive;
import io.raftmq.chaos.machine.Ballast;
import io.raftmq.chaos.machine.DiskProbe;
import io.raftmq.chaos.workload.Site;
import io.raftmq.chaos.workload.Topics;
import io.raftmq.chaos.workload.Workload;
import io.raftmq.client.Diagnosis;
import io.raftmq.client.DiskFullPolicy;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Another program fills the disks of one, two and three nodes under load, with the default thresholds. Running groups are judged by
 * their workloads' checkers. Stopped groups must receive their backlog, except for exactly what the cluster reports as deleted.
 */
@ExtendWith(SharedClassArchive.class)
class FullDisksIT {
    private static final long SEED = Long.getLong("chaos.seed", 1);
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int BACKLOG = 40;
    private static final TopicSettings FOREVER = TopicSettings.defaults().withRetention(Duration.ofMillis(-1));
    private static final Map<String, TopicSettings> STOPPED = Map.of(
            "plain",
            TopicSettings.defaults(),
            "forever",
            FOREVER,
            "guarded",
            TopicSettings.defaults().withDiskFullPolicy(DiskFullPolicy.REFUSE));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private final List<Workload> workloads = new ArrayList<>();
    private final List<Ballast> ballast = new ArrayList<>();
    private ProcessCluster cluster;
    private RaftMqClient client;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void groupsReceiveEverythingThatTheClusterDoesNotReportAsDeleted() {
        Optional<String> missing = DiskProbe.missing(dir.resolve("probe"));
        assumeTrue(missing.isEmpty(), () -> "left out: " + missing.orElseThrow());
        List<Integer> nodes = new ArrayList<>(List.of(1, 2, 3));
        Collections.rotate(nodes, (int) SEED);
        try (ProcessCluster started = ProcessCluster.equipped(
                dir.resolve("nodes"), 3, Map.of("log.segment.bytes", "16MiB"), new Equipment(false, true, false))) {
            cluster = started;
            cluster.start();
            try (RaftMqClient connected = RaftMqClient.connect(cluster.bootstrap())) {
                client = connected;
                try (Pace.Wait wait = Pace.waiting()) {
                    startLoad();
                }
                awaitTraffic();
                fillOne(nodes.get(0), 94);
                fillOne(nodes.get(1), 100);
                // The workloads' checkers read the whole log, so not even consumed messages may go.
                workloads.forEach(workload ->
                        workload.topics().forEach(topic -> client.admin().alterTopic(topic, 0, FOREVER)));
                fillMajority(nodes);
                judge();
            } finally {
                workloads.forEach(Workload::close);
            }
        }
    }

    private void startLoad() {
        Site site = new Site(cluster.bootstrap(), "", "", "full", SEED, System.nanoTime(), 10, 1_000_000, false);
        Stream.of(WorkloadKind.GROUP, WorkloadKind.STREAM, WorkloadKind.RETRY, WorkloadKind.LANE)
                .forEach(kind -> workloads.add(kind.at(site)));
        workloads.forEach(Workload::start);
        client.admin().createTopic("probe", 1, FOREVER);
        STOPPED.forEach((topic, settings) -> {
            client.admin().createTopic(topic, 1, settings);
            try (SimpleConsumer consumer = consumer(topic)) {
                assertThat(consumer.receive(1, PATIENCE, Duration.ofMillis(200)))
                        .isEmpty();
            }
            Deadline.await(
                    PATIENCE, () -> client.admin().listGroups().contains(topic), () -> "group " + topic + " exists");
        });
        try (Producer producer = client.producer()) {
            for (int number = 0; number < BACKLOG; number++) {
                for (String topic : STOPPED.keySet()) {
                    producer.send(Message.of(topic, body(number)));
                }
            }
        }
    }

    private void fillOne(int node, int percent) {
        fill(List.of(node), percent);
        Pace.await(
                PATIENCE,
                () -> client.admin().listTopics().stream()
                        .flatMap(topic -> Topics.partitions(client, topic).stream())
                        .noneMatch(partition -> partition.leader() == node),
                () -> "node " + node + " leads nothing");
        awaitTraffic();
        assertThat(deletions()).as("with node %d at %d %%", node, percent).isEmpty();
        free();
    }

    private void fillMajority(List<Integer> nodes) {
        fill(nodes.subList(0, 2), 88);
        Pace.await(PATIENCE, () -> reportedLoss("plain") > 0, () -> "an early deletion is reported");
        awaitTraffic();
        fill(nodes.subList(0, 2), 100);
        awaitRefusal();
        free();

        fill(nodes, 100);
        awaitRefusal();
        free();
    }

    private void judge() {
        workloads.parallelStream().forEach(Workload::settle);
        workloads.forEach(workload -> assertThat(workload.judge())
                .as("%s, seed %d", workload.name(), SEED)
                .hasToString("no anomalies"));
        for (String topic : STOPPED.keySet()) {
            Set<Integer> received = receiveBacklog(topic);
            int lost = topic.equals("plain") ? BACKLOG - received.size() : 0;
            // The partition's leader reports the loss, and leaderships are returning.
            Deadline.await(
                    PATIENCE,
                    () -> reportedLoss(topic) == lost,
                    () -> "a loss of " + lost + " is reported: " + deletions());
            assertThat(received)
                    .as("group %s; %s", topic, deletions())
                    .containsExactlyElementsOf(
                            IntStream.range(lost, BACKLOG).boxed().toList());
        }
        assertThat(cluster.quarantined()).isEmpty();
    }

    private Set<Integer> receiveBacklog(String topic) {
        Set<Integer> received = new TreeSet<>();
        try (SimpleConsumer consumer = consumer(topic)) {
            Deadline.await(
                    PATIENCE,
                    () -> {
                        for (MessageView message :
                                consumer.receive(16, Duration.ofSeconds(20), Duration.ofSeconds(1))) {
                            assertThat(Arrays.equals(message.body(), body((int) message.offset())))
                                    .as("the body at offset %d", message.offset())
                                    .isTrue();
                            received.add((int) message.offset());
                            consumer.ack(message);
                        }
                        return client.admin().groupProgress(topic, topic).get(0).lag() == 0 && !received.isEmpty();
                    },
                    () -> "group " + topic + " has no lag; it has received " + received);
        }
        return received;
    }

    private void fill(List<Integer> nodes, int percent) {
        for (int node : nodes) {
            Path disk = cluster.disk(node).directory();
            Ballast more = new Ballast(disk.resolve("ballast" + ballast.size()));
            ballast.add(more);
            more.fill(disk.toFile().getTotalSpace() / 100 * (100 - percent));
        }
    }

    private void free() {
        Collections.reverse(ballast);
        ballast.forEach(Ballast::remove);
        ballast.clear();
        cluster.awaitReady();
        awaitTraffic();
    }

    private void awaitTraffic() {
        long since = System.nanoTime();
        workloads.forEach(workload -> Deadline.await(
                PATIENCE,
                () -> workload.isServedSince(since),
                () -> "workload " + workload.name() + " is served\n"
                        + client.admin().diagnose()));
    }

    private void awaitRefusal() {
        Deadline.await(
                PATIENCE,
                () -> {
                    try (Producer producer = client.producer(ProducerOptions.builder()
                            .idempotent(false)
                            .deliveryTimeout(Duration.ofSeconds(2))
                            .build())) {
                        producer.send(Message.of("probe", new byte[1]));
                        return false;
                    } catch (RaftMqException e) {
                        return e.code() == FailureCode.DISK_FULL;
                    }
                },
                () -> "sends fail with DISK_FULL\n" + client.admin().diagnose());
    }

    private String deletions() {
        return client.admin().diagnose().findings().stream()
                .filter(finding -> finding.check().equals("early-deletion"))
                .map(Diagnosis.Finding::problem)
                .collect(Collectors.joining("\n"));
    }

    private int reportedLoss(String group) {
        Matcher loss = Pattern.compile(group + " lost (\\d+)").matcher(deletions());
        return loss.find() ? Integer.parseInt(loss.group(1)) : 0;
    }

    private SimpleConsumer consumer(String topic) {
        return client.simpleConsumer(SimpleConsumerOptions.builder(topic)
                .subscribe(topic)
                .startFrom(StartFrom.earliest())
                .build());
    }

    private static byte[] body(int number) {
        byte[] body = new byte[256 << 10];
        new Random(number).nextBytes(body);
        return body;
    }
}
