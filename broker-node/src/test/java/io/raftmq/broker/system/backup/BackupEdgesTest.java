package io.raftmq.broker.system.backup;

import static io.raftmq.broker.NodeInternals.apiOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftmq.broker.fixture.BackupTool;
import io.raftmq.broker.fixture.ClassicMember;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Orders;
import io.raftmq.broker.fixture.SharedCluster;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.cli.backup.Backups;
import io.raftmq.client.cli.backup.RestoreRun;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.DiskRoom;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.BackupStep;
import io.raftmq.client.wire.proto.RestoreReplicaRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Consumers, stores and disks that change while a backup or restore runs. */
@Tag("cluster")
class BackupEdgesTest {
    private static final String MEBIBYTE = "x".repeat(1 << 20);
    // Retention would trim the entries before the first message, and so change the names of the chunks.
    @RegisterExtension
    static final SharedCluster cluster = new SharedCluster(
            1,
            Map.of(
                    "rocketmq.namesrv.port",
                    "0",
                    "rocketmq.broker.port",
                    "0",
                    "rocketmq.drain-time",
                    "0s",
                    "retention.check",
                    "1h"));

    private BackupTool tool;

    @BeforeEach
    void connect(@TempDir Path store) throws Exception {
        tool = new BackupTool(cluster.node(1), store);
        deleteTopics();
    }

    @AfterEach
    void disconnect() {
        tool.close();
    }

    @Test
    void aTopicReturnsWithTheGroupTopicsThatWereCreatedDuringTheBackup() throws Exception {
        String early = topic("clicks", 1);
        topic("orders", 1);
        tool.backUp(false, key -> {
            if (key.startsWith(early + "0/state")) {
                topic("%DEAD%billing", 1);
                commit("billing", "orders", 0, 1);
                topic("%RETRY%audit", 1);
                commit("audit", "%DEAD%billing", 0, 1);
                topic("%RETRY%unrelated", 1);
            }
        });
        deleteTopics();
        assertThat(tool.run(0, "restore STORE --topic orders --yes"))
                .contains("restored 3 topics", "holding 3 messages");
        assertThat(committed("billing", "orders", 0)).isEqualTo(1);
        assertThat(committed("audit", "%DEAD%billing", 0)).isEqualTo(1);
        assertThat(tool.bodies("%RETRY%audit", 0)).containsExactly("first");

        tool.run(0, "topic delete %DEAD%billing --yes");
        topic("%DEAD%billing", 1);
        assertThat(tool.run(1, "restore STORE --topic orders --as copy --yes"))
                .contains("that were in %DEAD%billing are not delivered", "--allow-incomplete");
        assertThat(tool.run(0, "restore STORE --topic orders --as copy --yes --allow-incomplete"))
                .contains("that were in %DEAD%billing are not delivered");
    }

    @Test
    void aRetryThatMovesToAPartitionAlreadySavedIsDeliveredAgain() throws Exception {
        String chunks = topic("%RETRY%loop", 3);
        tool.send("%RETRY%loop", 1, "second");
        commit("loop", "%RETRY%loop", 1, 1);
        tool.backUp(false, key -> {
            if (key.startsWith(chunks + "0/state")) {
                tool.send("%RETRY%loop", 0, "second");
                commit("loop", "%RETRY%loop", 1, 2);
                commit("loop", "%RETRY%loop", 2, 1);
            }
        });
        deleteTopics();
        tool.run(0, "restore STORE --topic %RETRY%loop --yes");
        assertThat(tool.bodies("%RETRY%loop", 0)).containsExactly("first");
        assertThat(committed("loop", "%RETRY%loop", 1)).isEqualTo(1);
        assertThat(committed("loop", "%RETRY%loop", 2)).isZero();
    }

    @Test
    void aFailedBackupContinuesWithinAPartitionAndAFullOneOnlyAfterAFullOne() throws Exception {
        topic("large", 1);
        for (int i = 0; i < 7; i++) {
            tool.send("large", 0, MEBIBYTE.repeat(3));
        }
        List<String> written = new ArrayList<>();
        for (boolean full : List.of(false, true)) {
            assertThatThrownBy(() -> tool.backUp(full, key -> {
                        if (key.contains("/log-1-")) {
                            written.add(key);
                        } else if (key.contains("/log-")) {
                            throw new IOException("down");
                        }
                    }))
                    .hasMessage("down");
        }
        assertThat(written).hasSize(2);
        written.clear();
        tool.backUp(true, written::add);
        assertThat(written).isNotEmpty().noneMatch(key -> key.contains("/log-1-"));
        tool.run(0, "backup verify STORE");
        assertThat(tool.store(key -> {}).list("unfinished/")).isEmpty();
    }

    @Test
    void aRestoreThatWouldTrimIsRefusedByThePlanByTheRunAndByTheNode(@TempDir Path dir) throws Exception {
        try (TestCluster small = new TestCluster(dir, 1, Map.of("log.max.bytes", "128MiB"));
                BackupTool full = new BackupTool(small.node(1), dir.resolve("store"))) {
            full.run(0, "topic create archive --partitions 1");
            full.run(0, "topic create orders --partitions 1 --retention none");
            full.send("archive", 0, MEBIBYTE);
            full.run(0, "backup create STORE");
            full.run(0, "topic delete archive --yes");
            RestoreRun planned = full.plan("archive", List.of(), full.store(key -> {}));
            RestoreRun running = full.plan("archive", List.of(), full.store(key -> {
                full.send("orders", 0, "live");
                full.run(0, "config set disk.trim.percent=1 --force");
                Nodes.await("no room", () -> full.calls().reports().stream().anyMatch(node -> DiskRoom.of(node) == 0));
                throw new IOException("down");
            }));
            assertThatThrownBy(running::run).hasMessage("down");

            RestoreReplicaRequest.Builder write = RestoreReplicaRequest.newBuilder()
                    .setTopicUid(apiOf(small.node(1))
                            .image()
                            .topic("archive")
                            .orElseThrow()
                            .uid());
            write.getPointBuilder().setFirstIndex(1);
            assertThat(small.ask(ApiKey.RESTORE_REPLICA, write.build()).failed())
                    .isFalse();
            write.setStep(BackupStep.BACKUP_LOG).setData(ByteString.copyFromUtf8("more"));
            assertThat(small.ask(ApiKey.RESTORE_REPLICA, write.build()).code()).isEqualTo(ErrorCode.DISK_FULL);

            full.run(0, "topic delete archive --yes");
            assertThat(full.run(1, "restore STORE --topic archive"))
                    .contains("node 1 needs 1.0 MiB and has room for 0 B");
            assertThatThrownBy(planned::run).hasMessageContaining("does not fit");
            assertThat(full.run(0, "topic list")).doesNotContain("archive");
            assertThat(full.client.admin().message(new TopicPartition("orders", 0), 0))
                    .isPresent();
        }
    }

    @Test
    void pruneSparesTheBackupOfAnInterruptedRestore() throws Exception {
        topic("orders", 1);
        tool.run(0, "topic alter orders --disk-full-policy refuse");
        tool.run(0, "backup create STORE");
        String id = new Backups(tool.store(key -> {})).ids().get(0);
        deleteTopics();
        assertThatThrownBy(tool.plan("orders", List.of(), tool.store(key -> {
                    throw new IOException("down");
                }))::run)
                .hasMessage("down");
        assertThat(tool.run(1, "backup create STORE"))
                .contains("partition 0 of topic orders is missing (it is being restored)");
        assertThat(tool.run(1, "restore STORE --topic orders --yes")).contains("--id");
        assertThat(tool.run(1, "backup prune STORE --keep 1 --yes")).contains("finish that restore");

        tool.run(0, "restore STORE --topic orders --yes --id " + id);
        assertThat(tool.bodies("orders", 0)).containsExactly("first");
        assertThat(apiOf(cluster.node(1))
                        .image()
                        .topic("orders")
                        .orElseThrow()
                        .config()
                        .mayDeleteUnconsumed(true))
                .isFalse();
        tool.run(0, "backup create STORE");
        assertThat(tool.run(0, "backup prune STORE --keep 1 --yes")).contains("deleted 2 backups");
    }

    @Test
    void aTopicThatIsRestoredWithinABackupIsNotSavedAsEmpty() throws Exception {
        topic("orders", 2);
        tool.run(0, "backup create STORE");
        deleteTopics();
        String chunks = topic("clicks", 1);

        tool.backUp(false, key -> {
            if (key.startsWith(chunks + "0/state")) {
                tool.run(0, "restore STORE --topic orders --partition 1 --as part --yes");
                topic("fresh", 1);
            }
        });

        assertThat(tool.run(1, "backup verify STORE"))
                .contains("partition 1 of topic part is missing")
                .doesNotContain("fresh");
        assertThat(tool.run(1, "backup prune STORE --keep 1 --yes")).contains("finish that restore");
    }

    @Test
    void pruneIsRefusedWhileARestoreReads() throws Exception {
        topic("orders", 1);
        tool.run(0, "backup create STORE");
        tool.run(0, "backup create STORE");
        deleteTopics();
        List<String> refusals = new ArrayList<>();
        tool.plan(
                        "orders",
                        List.of(),
                        tool.store(key -> refusals.add(tool.run(1, "backup prune STORE --keep 1 --yes"))))
                .run();
        assertThat(refusals).isNotEmpty().allMatch(text -> text.contains("restore is running"));
        assertThat(tool.run(0, "backup prune STORE --keep 1 --yes")).contains("deleted 1 backup");
    }

    @Test
    void aStoreThatCannotBeLockedIsStillRestored(@TempDir Path store) throws Exception {
        topic("orders", 3);
        tool.run(0, "backup create " + store);
        Files.deleteIfExists(store.resolve("locks"));
        Files.createFile(store.resolve("locks"));
        assertThat(tool.run(0, "restore " + store + " --topic orders --partition 1 --as part --yes"))
                .containsPattern("part +1 of 3 ")
                .contains("do not run backup prune");
    }

    @Test
    void belowLevelFourARestoreThatWouldExpireDeadLettersIsRefused(@TempDir Path dir) throws Exception {
        try (TestCluster old = new TestCluster(dir, 1, Map.of("feature.level", "3"));
                Orders orders = Orders.at(old.node(1))) {
            Nodes.await("level 3", () -> apiOf(old.node(1)).image().featureLevel() == 3);
            orders.create("orders", 1);
            try (SimpleConsumer consumer = orders.consumer("billing", "orders")) {
                consumer.reject(Orders.lease(consumer, 1).get(0), "no");
            }
            Orders.command(old.node(1), 0, "backup create " + dir.resolve("store"));
            String restore = "restore " + dir.resolve("store") + " --topic orders --as copy";
            assertThat(Orders.command(old.node(1), 1, restore)).contains("add --yes", "0 dead letters");
            orders.client()
                    .admin()
                    .alterGroup("billing", GroupSettings.unchanged().withDeadLetterRetention(Duration.ofSeconds(1)));
            Nodes.await(
                    "the refusal",
                    () -> Orders.command(old.node(1), 1, restore)
                            .contains("1 dead letter and 0 open transactions would expire"));
            Orders.command(old.node(1), 1, restore + " --yes");
            Orders.command(old.node(1), 0, restore + " --yes --allow-incomplete");
        }
    }

    /** With a message in each partition. Returns what the keys of its chunks begin with. */
    private String topic(String name, int partitions) throws Exception {
        long uid = cluster.createTopic(name, partitions);
        IntStream.range(0, partitions).forEach(partition -> tool.send(name, partition, "first"));
        return "chunks/" + uid + "-";
    }

    private void deleteTopics() {
        apiOf(cluster.node(1)).image().topicUids().keySet().forEach(tool.client.admin()::deleteTopic);
    }

    private static void commit(String group, String topic, int queue, long offset) throws IOException {
        try (ClassicMember member = new ClassicMember(cluster.node(1), "c", group, topic).join()) {
            assertThat(member.ask(15, Map.of("queueId", "" + queue, "commitOffset", "" + offset), "")
                            .code())
                    .isZero();
        }
    }

    private static long committed(String group, String topic, int queue) throws IOException {
        try (ClassicMember member = new ClassicMember(cluster.node(1), "c", group, topic)) {
            return member.ask(14, Map.of("queueId", "" + queue), "").number("offset");
        }
    }
}
