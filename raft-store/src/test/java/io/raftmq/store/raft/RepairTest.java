package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.EntryLostException;
import io.raftmq.store.GroupId;
import io.raftmq.store.LogSlice;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.ScrubFinding;
import io.raftmq.store.ScrubReport;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.commitlog.api.LogRecord;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Corrupt entries are repaired from peers, whoever meets them, and cost no replica its vote. */
@Tag("cluster")
class RepairTest {
    private static final GroupId GROUP = new GroupId(1, 0);
    private static final int ENTRIES = 8;
    private static final long FAST = 1L << 30;

    @TempDir
    Path directory;

    @SuppressWarnings("NullAway.Init")
    private Cluster cluster;

    @SuppressWarnings("NullAway.Init")
    private Set<PeerAddress> voters;

    private final Map<Integer, Long> indexOf = new HashMap<>();
    private long last;

    @BeforeEach
    void threeReplicas() {
        cluster = new Cluster(directory, 3);
        voters = cluster.addresses();
        cluster.start(GROUP);
        for (int i = 0; i < ENTRIES; i++) {
            last = cluster.propose(GROUP, 1, "entry " + i + "/");
            indexOf.put(i, last);
        }
        // The log writes its last block again from memory, which would undo a corruption there.
        last = cluster.propose(GROUP, 1, "x".repeat(128 << 10));
        cluster.awaitApplied(GROUP, last);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aConsumersReadIsServedAfterTheRepair() throws IOException {
        StoreNode leader = cluster.leader(GROUP);
        corrupt(leader, 3);

        assertThat(read(leader, 3)).isEqualTo(text(3));
        assertThat(leader.store().scrubber().entriesRepaired()).isEqualTo(1);
        assertNoQuarantine();
    }

    @Test
    void aScrubRepairsDifferentEntriesOnAllNodes() throws IOException {
        for (int n = 0; n < 3; n++) {
            corrupt(cluster.nodes.get(n), n);
        }
        for (int n = 0; n < 2; n++) {
            corrupt(cluster.nodes.get(n), 7);
        }
        for (StoreNode node : cluster.nodes) {
            ScrubReport report = scrub(node);
            assertThat(report.findings()).isNotEmpty();
            assertThat(report.unrepaired()).isZero();
        }
        cluster.close();
        for (StoreNode alone : cluster.nodes) {
            alone.open().start(GROUP, voters);
            assertReadable(alone);
            assertThat(alone.applier(GROUP).quarantines).isEmpty();
            alone.close();
        }
    }

    /** Both survivors have corrupt entries, so it does not matter which of them leads. */
    @Test
    void aReplacedDiskIsFilledPastCorruptEntriesOfTheLeader() throws IOException {
        StoreNode lost = cluster.nodes.remove(2);
        lost.close();
        cluster.close();
        restartAll(); // memory has no entry any more
        corrupt(cluster.nodes.get(0), 2);
        corrupt(cluster.nodes.get(1), 5);

        StoreNode fresh = cluster.add(new PeerAddress(lost.self.host(), lost.self.port(), 1), directory.resolve("new"));
        fresh.start(GROUP, Set.of());
        cluster.askLeader(GROUP, leader -> leader.addLearners(Set.of(fresh.self)));

        Cluster.awaitApplied(fresh, GROUP, last);
        assertReadable(fresh);
        assertThat(repairedOnAllNodes()).isPositive();
        assertNoQuarantine();
    }

    /** The state is lost too, so that each replica has to replay its corrupt entry. */
    @Test
    void differentEntriesOfTheLastSegmentFoundCorruptAtStartOnAllNodes() throws IOException {
        cluster.close();
        for (int n = 0; n < 3; n++) {
            corrupt(cluster.nodes.get(n), 2 * n);
            deleteState(cluster.nodes.get(n));
        }
        restartAll();

        cluster.awaitApplied(GROUP, cluster.propose(GROUP, 1, "after "));
        for (StoreNode node : cluster.nodes) {
            assertThat(Applier.payloads(node.group(GROUP).state())).contains(text(0), text(2), text(4));
            assertReadable(node);
        }
        assertThat(repairedOnAllNodes()).isEqualTo(3);
        assertNoQuarantine();
    }

    /** The only other live voter has trimmed the entry, and has the shorter log. */
    @Test
    void aReplicaThatCannotReplayAnEntryHandsOverAndGoesOnAppending() throws IOException {
        StoreNode stuck = cluster.leader(GROUP);
        StoreNode trimmed = cluster.follower(GROUP);
        trimmed.group(GROUP).trim(last);
        Await.until("the trim", () -> ((RunningGroup) trimmed.group(GROUP)).firstInLog() >= last - 1);
        cluster.closeWithoutElection(GROUP);
        try (CommitLog commitLog = CommitLog.open(
                CommitLogOptions.of(stuck.directory.resolve("log")).withSegments(16 << 20, 1 << 20),
                (what, cause) -> {})) {
            GroupLog log = commitLog.group(GROUP);
            long end = log.lastIndex();
            log.append(
                    List.of(new LogRecord(LogRecord.Kind.DATA, end + 1, log.term(end), ByteBuffer.allocate(1))), true);
        }
        corrupt(stuck, 3);
        deleteState(stuck);
        stuck.tuning = options -> options.withGroups(new RaftStoreOptions.GroupLimits(32 << 20, 1 << 20));
        stuck.open().start(GROUP, voters);
        trimmed.open().start(GROUP, voters);

        assertThat(cluster.leader(GROUP)).isSameAs(trimmed);
        cluster.propose(GROUP, 12, "x".repeat(256 << 10));
        assertThat(stuck.applier(GROUP).quarantines).isEmpty();
    }

    @Test
    void withoutAGoodCopyOnlyThatReadFailsUntilOneReturns() throws IOException {
        StoreNode leader = cluster.leader(GROUP);
        List<StoreNode> others =
                cluster.nodes.stream().filter(node -> node != leader).toList();
        others.get(0).close();
        corrupt(leader, 3);
        corrupt(others.get(1), 3);

        assertThatThrownBy(() -> read(leader, 3)).isInstanceOf(DamagedEntryException.class);
        ScrubReport report = scrub(leader);
        assertThat(report.unrepaired()).isPositive();
        assertThat(leader.store().scrubber().unrepairedEntries().values())
                .singleElement()
                .asString()
                .contains("has a corrupt copy too", "does not answer");
        assertThat(read(leader, 4)).isEqualTo(text(4));
        cluster.propose(GROUP, 1, "still served ");

        others.get(0).open().start(GROUP, voters);
        Await.until(
                "both repairs",
                () -> repairedOnAllNodes() == 2
                        && leader.store().scrubber().unrepairedEntries().isEmpty());
        assertReadable(leader);
        assertNoQuarantine();
    }

    @Test
    void anEntryIsGivenUpOnlyWhenNoReplicaHasItAndIsNeverReplayed() throws IOException {
        StoreNode lagging = cluster.follower(GROUP);
        lagging.close();
        indexOf.put(ENTRIES, cluster.propose(GROUP, 1, "entry " + ENTRIES + "/"));
        last = cluster.propose(GROUP, 1, "x".repeat(128 << 10));
        List<StoreNode> others =
                cluster.nodes.stream().filter(node -> node != lagging).toList();
        others.forEach(node -> Cluster.awaitApplied(node, GROUP, last));
        cluster.close();
        for (StoreNode node : others) {
            corrupt(node, ENTRIES);
            node.open().start(GROUP, voters);
        }

        assertThat(scrub(others.get(0), true).findings())
                .noneMatch(ScrubFinding::givenUp)
                .anyMatch(finding -> finding.description().contains("while another replica may have it"));

        lagging.open().start(GROUP, voters);
        for (StoreNode node : others) {
            Await.until("all replicas have answered", () -> scrub(node, true).unrepaired() == 0);
            assertThatThrownBy(() -> read(node, ENTRIES)).isInstanceOf(EntryLostException.class);
            assertReadable(node);
        }
        Await.until("the quarantine", () -> !lagging.applier(GROUP).quarantines.isEmpty());
        assertThat(lagging.applier(GROUP).failures).as("it is to be rebuilt").isEmpty();
        cluster.propose(GROUP, 1, "after ");
    }

    @Test
    void scheduledPassesRepairAndTheirTimeSurvivesARestart() throws IOException {
        StoreNode node = cluster.follower(GROUP);
        Path file = node.directory.resolve("scrub");
        node.close();
        new ScrubProgress(true, System.currentTimeMillis() - Duration.ofDays(2).toMillis(), 0).write(file);
        node.open().start(GROUP, voters);
        assertThat(node.store().scrubber().age()).isGreaterThanOrEqualTo(Duration.ofDays(2));
        corrupt(node, 1);

        node.store().scrubber().schedule(Duration.ofSeconds(1), FAST);
        Await.until("a full pass", () -> node.store().scrubber().age().toHours() == 0);
        assertThat(node.store().scrubber().entriesRepaired()).isEqualTo(1);

        node.close();
        assertThat(ScrubProgress.read(file)).get().matches(ScrubProgress::everCompleted);
        assertThat(node.open().store().scrubber().age()).isLessThan(Duration.ofHours(1));
    }

    @Test
    void aPassKeepsToItsRateAndEndsWithTheStore() {
        StoreNode node = cluster.follower(GROUP);
        Scrubber scrubber = node.store().scrubber();
        long pass = scrubber.request(1).pass();
        Await.until("the first read", () -> scrubber.bytesRead() > 0);
        assertThat(scrubber.request(1).pass()).isEqualTo(pass);
        assertThat(scrubber.lastRequested()).get().matches(report -> !report.finished());

        node.close();
        assertThat(scrubber.lastRequested()).get().matches(report -> report.finished() && report.unrepaired() == 1);
    }

    private void restartAll() {
        cluster.nodes.forEach(node -> node.open().start(GROUP, voters));
    }

    private static ScrubReport scrub(StoreNode node) {
        return scrub(node, false);
    }

    private static ScrubReport scrub(StoreNode node, boolean acceptLoss) {
        Scrubber scrubber = node.store().scrubber();
        scrubber.request(FAST, acceptLoss);
        return Await.value("the pass", () -> scrubber.lastRequested().filter(ScrubReport::finished));
    }

    private long repairedOnAllNodes() {
        return cluster.nodes.stream()
                .mapToLong(node -> node.store().scrubber().entriesRepaired())
                .sum();
    }

    private void assertNoQuarantine() {
        cluster.nodes.forEach(
                node -> assertThat(node.applier(GROUP).quarantines).isEmpty());
    }

    private void assertReadable(StoreNode node) throws IOException {
        for (int i = 0; i < ENTRIES; i++) {
            assertThat(read(node, i)).isEqualTo(text(i));
        }
    }

    private String read(StoreNode node, int entry) throws IOException {
        try (LogSlice slice = node.group(GROUP).slice(indexOf.getOrDefault(entry, 0L))) {
            ByteBuffer bytes = ByteBuffer.allocate(slice.length());
            slice.channel().read(bytes, slice.position());
            return new String(bytes.array(), StandardCharsets.UTF_8);
        }
    }

    private static String text(int entry) {
        return "entry " + entry + "/0";
    }

    private static void corrupt(StoreNode node, int entry) throws IOException {
        try (Stream<Path> files = Files.list(node.directory.resolve("log"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".log")).toList()) {
                int at = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).lastIndexOf(text(entry));
                if (at >= 0) {
                    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
                        bytes.seek(at);
                        bytes.write('E');
                    }
                    return;
                }
            }
        }
        throw new AssertionError("no segment has " + text(entry));
    }

    private static void deleteState(StoreNode node) throws IOException {
        try (Stream<Path> files = Files.walk(node.directory.resolve("state"))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
