package io.raftmq.broker.system.backup;

import static io.raftmq.broker.NodeInternals.apiOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.fixture.BackupTool;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RecoverRun;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.cli.backup.RestoreRun;
import io.raftmq.client.wire.DiskRoom;
import io.raftmq.store.GroupId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recovery leaves partition 0 of a topic healthy, 1 and 2 empty, and 3 offline. */
@Tag("cluster")
class RestoreAfterRecoveryTest {
    @TempDir
    Path dir;

    @Test
    void lostPartitionsReturnAndTheOthersLoseNothing() throws Exception {
        try (TestCluster cluster = new TestCluster(
                dir, 2, Map.of("partition.keep-departed", "0s", "shutdown.transfer", "0s", "log.max.bytes", "1GiB"))) {
            long uid = cluster.createTopic("orders", 4);
            backUp(cluster);
            loseNodeTwo(cluster, new GroupId(uid, 3));

            try (BackupTool old = new BackupTool(cluster.node(1), dir.resolve("old"));
                    BackupTool next = new BackupTool(cluster.node(1), dir.resolve("next"))) {
                old.send("orders", 0, "new");
                aBackupGoesOnWithoutTheOfflinePartition(next);
                aMessageAfterThePlanIsNotOverwritten(old);

                assertThat(old.run(1, "restore STORE --topic orders --partition 1,3 --yes"))
                        .contains("add --erase-unusable");
                aPartitionThatNoLongerFitsKeepsServing(old);
                old.run(0, "restore STORE --topic orders --partition 3 --erase-unusable --yes");
                cluster.join(3);
                Nodes.await(
                        "two replicas",
                        () -> apiOf(cluster.node(1)).image().partitions().values().stream()
                                .noneMatch(partition -> partition.moving()));
                assertThatThrownBy(old.plan("orders", List.of(1), old.store(key -> {
                            throw new IOException("down");
                        }))::run)
                        .hasMessage("down");
                old.run(0, "restore STORE --topic orders --partition 1 --yes");
                old.send("orders", 1, "new");
                cluster.stop(1);
                cluster.start(1);
                old.send("orders", 3, "new");
                for (int partition : List.of(0, 1, 3)) {
                    assertThat(old.bodies("orders", partition)).containsExactly("old", "new");
                }
                assertThat(old.client
                                .admin()
                                .describeTopic("orders")
                                .orElseThrow()
                                .partitions()
                                .get(3)
                                .replicas())
                        .containsExactlyInAnyOrder(1, 3);
                next.run(0, "backup create STORE");

                old.run(0, "topic delete orders --yes");
                old.run(0, "restore STORE --topic orders --partition 2 --as rest --yes");
                assertThat(old.bodies("rest", 2)).containsExactly("old");
                assertThat(old.bodies("rest", 0)).isEmpty();
            }
        }
    }

    private static void aBackupGoesOnWithoutTheOfflinePartition(BackupTool tool) {
        String gap = "is incomplete: partition 3 of topic orders is missing";
        assertThat(tool.run(1, "backup create STORE")).contains(gap);
        assertThat(tool.run(0, "backup list STORE --json")).contains("\"complete\":false");
        assertThat(tool.run(1, "backup verify STORE")).contains(gap);
        assertThat(tool.run(1, "restore STORE --topic orders --as copy --yes")).contains(gap, "--allow-incomplete");
        tool.run(0, "restore STORE --topic orders --as copy --allow-incomplete --yes");
        assertThat(tool.bodies("copy", 0)).containsExactly("old", "new");
    }

    private static void aMessageAfterThePlanIsNotOverwritten(BackupTool tool) throws IOException {
        assertThat(tool.run(1, "restore STORE --topic orders --partition 0 --erase-unusable --yes"))
                .contains("never overwritten");
        RestoreRun planned = tool.plan("orders", List.of(2), tool.store(key -> {}));
        tool.send("orders", 2, "new");
        assertThatThrownBy(planned::run).hasMessageContaining("never overwritten");
        assertThat(tool.bodies("orders", 2)).containsExactly("new");
    }

    private static void aPartitionThatNoLongerFitsKeepsServing(BackupTool tool) throws Exception {
        RestoreRun planned = tool.plan("orders", List.of(1), tool.store(key -> {}));
        tool.run(0, "config set disk.full.policy=refuse disk.trim.percent=1 --force");
        Nodes.await("no room", () -> DiskRoom.of(tool.calls().reports().get(0)) == 0);
        assertThatThrownBy(planned::run).hasMessageContaining("does not fit");
        assertThat(tool.calls().metadata().getTopicsList()).allMatch(topic -> topic.getRestoringPartitionsCount() == 0);
        tool.run(0, "config unset disk.trim.percent");
        Nodes.await("room", () -> DiskRoom.of(tool.calls().reports().get(0)) > 0);
    }

    private void backUp(TestCluster cluster) throws Exception {
        try (BackupTool tool = new BackupTool(cluster.node(1), dir.resolve("old"))) {
            IntStream.range(0, 4).forEach(partition -> tool.send("orders", partition, "old"));
            for (int partition : List.of(1, 2)) {
                tool.client.admin().movePartition(new TopicPartition("orders", partition), List.of(2));
            }
            Nodes.await(
                    "the moves",
                    () -> cluster.node(1).view().store().localGroups().size() == 3);
            tool.run(0, "backup create STORE");
        }
    }

    private static void loseNodeTwo(TestCluster cluster, GroupId unusable) throws Exception {
        cluster.stop(2);
        cluster.stop(1);
        RecoverRun.makeUnusable(cluster, unusable);
        assertThat(RecoverRun.on(cluster, 1, "--lost-nodes", "2", "--confirm", "--allow-empty")
                        .status())
                .isZero();
        cluster.start(1);
    }
}
