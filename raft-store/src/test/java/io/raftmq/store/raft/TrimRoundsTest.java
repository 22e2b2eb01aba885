package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import io.raftmq.store.GroupId;
import io.raftmq.store.state.StateOptions;
import io.raftmq.store.state.StateStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Trims of many groups share their flushes, and no log is cut before its mark is on the disk. */
class TrimRoundsTest {
    private static final int FIRST_KEPT = 8;

    @TempDir
    Path directory;

    @Test
    void dueTrimsShareAFlush() {
        List<GroupId> ids =
                IntStream.range(0, 40).mapToObj(n -> new GroupId(71, n)).toList();
        try (Cluster cluster = new Cluster(directory, 1)) {
            StoreNode node = cluster.nodes.get(0);
            ids.forEach(cluster::start);
            ids.forEach(id -> fill(cluster, id));
            long before = node.store().stats().stateFlushes();
            ids.forEach(id -> node.group(id).trim(FIRST_KEPT));
            ids.forEach(id -> awaitCut(node, id));
            // A round may begin while the trims are being asked for, and the periodic flush may fall in between.
            assertThat(node.store().stats().stateFlushes() - before).isBetween(1L, 4L);
        }
    }

    @Test
    void theMarkAndTheStateAreOnTheDiskWhenTheLogIsCut() throws IOException {
        GroupId id = new GroupId(72, 0);
        Path copy = Files.createDirectory(directory.resolve("copy"));
        try (Cluster cluster = new Cluster(directory, 1)) {
            StoreNode node = cluster.nodes.get(0);
            cluster.start(id);
            fill(cluster, id);
            node.group(id).trim(FIRST_KEPT);
            awaitCut(node, id);
            try (Stream<Path> files = Files.list(node.directory.resolve("state"))) {
                for (Path file : files.filter(each -> !each.endsWith("LOCK")).toList()) {
                    Files.copy(file, copy.resolve(file.getFileName()));
                }
            }
        }
        try (StateStore state =
                StateStore.open(new StateOptions(copy, 1 << 20, 1 << 20), (what, why) -> {}, () -> {})) {
            assertThat(SnapshotMark.read(state, id).index()).isEqualTo(FIRST_KEPT - 1);
            assertThat(state.group(id).appliedIndex()).isGreaterThanOrEqualTo(FIRST_KEPT - 1);
        }
    }

    @Test
    void aMarkThatAStoppedReplicaHasWrittenIsFlushedBeforeItsNextStartCutsTheLog() {
        GroupId id = new GroupId(75, 0);
        try (Cluster cluster = new Cluster(directory, 1)) {
            StoreNode node = cluster.nodes.get(0);
            cluster.start(id);
            fill(cluster, id);
            RunningGroup group = (RunningGroup) node.group(id);
            Trimmer trimmer = Objects.requireNonNull(group.trimmer());
            trimmer.trim(FIRST_KEPT);
            // A round of trims may be faster, and then flushes the mark itself.
            Await.until("the mark is written", () -> trimmer.prepare() > 0 || group.firstIndex() == FIRST_KEPT);

            group.stop();
            cluster.start(id);

            assertThat(node.group(id).firstIndex()).isEqualTo(FIRST_KEPT);
            Node replica = NodeManager.getInstance().get(id.toString(), Peers.toJraft(node.self));
            assertThat(new ReplicaView(replica).isMarkFlushed()).isTrue();
        }
    }

    @Test
    void manyReplicasStopInTheMiddleOfATrim() {
        List<GroupId> ids =
                IntStream.range(0, 40).mapToObj(n -> new GroupId(74, n)).toList();
        Cluster cluster = new Cluster(directory, 1);
        StoreNode node = cluster.nodes.get(0);
        ids.forEach(cluster::start);
        ids.forEach(id -> fill(cluster, id));
        Phaser together = new Phaser(ids.size());
        List<CompletableFuture<Void>> stops = ids.stream()
                .map(id -> CompletableFuture.runAsync(
                        () -> {
                            RunningGroup group = (RunningGroup) node.group(id);
                            together.arriveAndAwaitAdvance();
                            Objects.requireNonNull(group.trimmer()).cut(FIRST_KEPT - 1);
                            group.stop();
                        },
                        task -> new Thread(task).start()))
                .toList();

        Await.until("all have stopped", () -> stops.stream().allMatch(CompletableFuture::isDone));

        stops.forEach(CompletableFuture::join);
        cluster.close(); // it would hang after a failure
    }

    @Test
    void anErasedGroupLeavesNoMarkAndNothingInJraft() {
        GroupId id = new GroupId(73, 0);
        try (Cluster cluster = new Cluster(directory, 1)) {
            StoreNode node = cluster.nodes.get(0);
            cluster.start(id);
            fill(cluster, id);
            Trimmer late = Objects.requireNonNull(((RunningGroup) node.group(id)).trimmer());
            assertThat(JraftPools.knows(id)).isTrue();
            node.store().erase(id);
            assertThat(JraftPools.knows(id)).isFalse();
            late.trim(FIRST_KEPT);
            assertThat(late.prepare()).isZero();

            cluster.start(id);
            fill(cluster, id);
            assertThat(node.group(id).firstIndex()).isEqualTo(1);
        }
    }

    private static void fill(Cluster cluster, GroupId id) {
        cluster.awaitApplied(id, cluster.propose(id, 10, "entry "));
    }

    private static void awaitCut(StoreNode node, GroupId id) {
        Await.until(
                "the log of " + id + " to be cut",
                () -> ((RunningGroup) node.group(id)).firstInLog() >= FIRST_KEPT - 1);
    }
}
