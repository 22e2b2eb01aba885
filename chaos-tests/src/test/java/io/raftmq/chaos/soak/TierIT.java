package io.raftmq.chaos.soak;

import static io.raftmq.chaos.tier.TierProbe.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.chaos.cluster.FreePorts;
import io.raftmq.chaos.cluster.ProcessCluster;
import io.raftmq.chaos.cluster.SharedClassArchive;
import io.raftmq.chaos.tier.ChunkKey;
import io.raftmq.chaos.tier.TestStore;
import io.raftmq.chaos.tier.TierProbe;
import io.raftmq.chaos.workload.Site;
import io.raftmq.chaos.workload.TailReader;
import io.raftmq.chaos.workload.Topics;
import io.raftmq.chaos.workload.Workload;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Every message type on tiered topics, while leaders are killed during uploads and the store fails. See docs/internals/testing-tier.md. */
@ExtendWith(SharedClassArchive.class)
class TierIT {
    private static final long SEED = Long.getLong("chaos.seed", 1);
    private static final int FAULTS = Integer.getInteger("chaos.tier.faults", Fault.values().length);
    private static final int PACE = Integer.getInteger("chaos.tier.pace", 6);

    /** A higher pace also uploads more often. */
    private static final Duration LOCAL_RETENTION = Duration.ofMillis(Math.max(1_000, 12_000 / PACE));

    private static final int FIRST_REREADER = 10;
    private static final TopicSettings TIERED = TopicSettings.defaults().withLocalRetention(LOCAL_RETENTION);
    private static final List<WorkloadKind> WORKLOADS = Stream.of(
                    System.getProperty("chaos.tier.workloads", "transaction,timer,retry")
                            .split(","))
            .map(WorkloadKind::of)
            .toList();

    private enum Fault {
        KILL_DURING_UPLOAD,
        STORE_DOWN,
        STORE_HUNG_AND_KILL
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private final List<Workload> workloads = new ArrayList<>();
    private final Map<Long, String> topicsByUid = new HashMap<>();
    private TestStore store;
    private ProcessCluster cluster;
    private RaftMqClient client;
    private TierProbe probe;

    @BeforeEach
    void start() throws Exception {
        store = TestStore.start(dir, FreePorts.base());
        Map<String, String> settings = new HashMap<>(Round.settings(List.of()));
        store.settings().stream().map(each -> each.split("=", 2)).forEach(each -> settings.put(each[0], each[1]));
        settings.putAll(Map.of(
                "tier.cache.bytes", "64KiB",
                "tier.delete.delay", "1s",
                "retention.check", LOCAL_RETENTION.toMillis() / 2 + "ms"));
        cluster = ProcessCluster.of(dir.resolve("nodes"), 3, settings);
        cluster.start();
        client = RaftMqClient.connect(cluster.bootstrap());
        probe = new TierProbe(
                client.admin(),
                cluster.layout().nodes().stream()
                        .map(node -> node.host() + ":" + node.httpPort())
                        .toList(),
                store);
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void killsAndOutagesLoseNothingAndLeaveNoOrphan() throws Exception {
        long began = System.nanoTime();
        startWorkloads();
        Random random = new Random(SEED);
        List<Fault> turn = new ArrayList<>();
        for (int number = 0; number < FAULTS; number++) {
            if (turn.isEmpty()) {
                turn.addAll(List.of(Fault.values()));
                Collections.shuffle(turn, random);
            }
            inject(turn.remove(0), number);
        }

        workloads.parallelStream().forEach(Workload::settle);
        for (String topic : client.admin().listTopics()) {
            probe.awaitNoOrphans(topic, Duration.ofNanos(System.nanoTime() - began));
        }
        // After the cleanup, so that the checkers would miss an object that it should have kept.
        for (Workload workload : workloads) {
            assertThat(workload.judge())
                    .as("%s, seed %d", workload.name(), SEED)
                    .hasToString("no anomalies");
        }
        assertThat(cluster.quarantined()).isEmpty();

        client.admin().listTopics().forEach(client.admin()::deleteTopic);
        TierProbe.awaitNone(
                "objects of deleted topics",
                () -> store.keys("").stream()
                        .filter(key -> !key.startsWith("marker/"))
                        .toList());
    }

    private void startWorkloads() {
        Site site = new Site(cluster.bootstrap(), "", "", "tier", SEED, System.nanoTime(), PACE, 2_000_000, false);
        workloads.add(WorkloadKind.LOG.at(site));
        WORKLOADS.forEach(kind -> workloads.add(kind.at(site)));
        workloads.forEach(Workload::start);
        for (String topic :
                workloads.stream().flatMap(each -> each.topics().stream()).toList()) {
            topicsByUid.put(
                    client.admin().alterTopic(topic, Site.PARTITIONS, TIERED).uid(), topic);
        }
        awaitServed(workloads);
    }

    private void inject(Fault fault, int number) throws Exception {
        System.out.println("tier, seed " + SEED + ": fault " + number + ", " + fault);
        if (fault == Fault.KILL_DURING_UPLOAD) {
            killDuringUpload(number);
        } else {
            interruptStore(fault, number);
        }
        cluster.awaitReady();
        awaitServed(workloads);
    }

    /** The object is stored but not committed. The next leader has more entries, so its chunk differs and this one is an orphan. */
    private void killDuringUpload(int number) throws Exception {
        Callable<Set<String>> uploaded = store.holdUploads();
        List<Integer> leaders = new ArrayList<>();
        TierProbe.awaitNone("topics without an upload", () -> {
            uploaded.call().stream()
                    .flatMap(key -> ChunkKey.parse(key).stream())
                    .filter(chunk -> topicsByUid.containsKey(chunk.topicUid()))
                    .map(chunk -> Topics.partitions(client, topicsByUid.get(chunk.topicUid()))
                            .get(chunk.partition())
                            .leader())
                    .filter(leader -> leader > 0)
                    .findFirst()
                    .ifPresent(leaders::add);
            return leaders.isEmpty() ? topicsByUid.values() : List.of();
        });
        try (TailReader rereader = reread(number)) {
            cluster.kill(leaders.get(0));
            store.restore();
            cluster.restart(leaders.get(0));
        }
    }

    private void interruptStore(Fault fault, int number) throws Exception {
        try (ArchivedBacklog backlog = new ArchivedBacklog(client, probe, "backlog-" + number)) {
            if (fault == Fault.STORE_DOWN) {
                store.fail();
            } else {
                store.hang();
            }
            try (TailReader rereader = reread(number)) {
                backlog.checkDuringOutage();
                if (fault == Fault.STORE_HUNG_AND_KILL) {
                    int leader = backlog.leader();
                    cluster.kill(leader);
                    cluster.restart(leader);
                    backlog.checkDuringOutage();
                }
                awaitServed(List.of(log()));
                store.restore();
                backlog.checkAfterOutage();
            }
        }
    }

    /** Reads from offset 0 into the workload's history, where a skip is an anomaly. Closing it waits until it has caught up. */
    private TailReader reread(int number) {
        return new TailReader(client, log().topics().get(0), log().history(), FIRST_REREADER + number);
    }

    private Workload log() {
        return workloads.get(0);
    }

    private static void awaitServed(List<Workload> some) {
        long since = System.nanoTime();
        some.forEach(workload -> Deadline.await(
                TIMEOUT, () -> workload.isServedSince(since), () -> "a response for workload " + workload.name()));
    }

    @AfterEach
    void stop() throws Exception {
        try (TestStore objects = store;
                ProcessCluster nodes = cluster;
                RaftMqClient connection = client) {
            workloads.forEach(Workload::close);
        }
    }
}
