package io.raftmq.broker.system.tier;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Orders;
import io.raftmq.broker.fixture.RecoverRun;
import io.raftmq.broker.fixture.StoredEntry;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.fixture.TierCluster;
import io.raftmq.broker.tool.dump.DumpCommand;
import io.raftmq.client.TopicSettings;
import io.raftmq.store.GroupId;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Recovery, repair and dump on a node with an archive. */
@Tag("cluster")
final class TierRecoveryTest {
    @TempDir
    Path dir;

    @Test
    void theArchiveSurvivesARecoveryAndRepairsTheLog() throws Exception {
        try (TierCluster tier = start()) {
            TestCluster cluster = tier.cluster();
            tier.createTopic("cold", 1);
            GroupId lost = new GroupId(tier.createTopic("lost", 1), 0);
            Orders before = new Orders(tier.client());
            before.send("cold", 0, 3);
            before.send("lost", 0, 3);
            uploadAndKeep(tier, "warm");
            uploadAndKeep(tier, "gone");
            tier.awaitArchived("cold");
            tier.awaitArchived("lost");
            Orders.command(cluster.node(1), 0, "topic alter cold --local-retention 1h");
            before.send("cold", 3, 4);
            Orders.command(cluster.node(1), 0, "backup create " + dir.resolve("backup"));
            // A dump still finds trimmed entries in their segment, but this topic's never were in one.
            Orders.command(cluster.node(1), 0, "restore " + dir.resolve("backup") + " --topic cold --as copy --yes");
            List<Path> missing = Stream.concat(tier.objects("lost").stream(), tier.objects("gone").stream())
                    .toList();
            cluster.stop(1);
            Path data = cluster.directory(1);
            assertDumpReportsTheArchive(data);

            for (Path object : missing) {
                Files.delete(object);
            }
            StoredEntry.inPartition(data, "warm#1.").losePayload();
            StoredEntry.inPartition(data, "warm#2.").loseHeader();
            StoredEntry.inPartition(data, "gone#1.").losePayload();
            RecoverRun.makeUnusable(cluster, lost);
            Path unmounted = Files.move(tier.storeDirectory(), dir.resolve("unmounted"));
            RecoverRun refused = RecoverRun.on(cluster, 1, "--confirm");
            assertThat(refused.output()).contains("when the store is available");
            assertThat(refused.status()).isNotZero();
            Files.move(unmounted, tier.storeDirectory());
            assertThat(RecoverRun.on(cluster, 1, "--confirm").output())
                    .doesNotContainPattern("(warm|cold) .*LOST")
                    .containsPattern("gone .*LOST: 1 corrupt entry, offsets 1")
                    .contains("or tier.store: 2", "The recovery is complete");

            cluster.start(1);
            Orders.command(
                    cluster.node(1),
                    0,
                    "restore " + dir.resolve("backup") + " --topic lost --partition 0 --erase-unusable --yes");
            try (Orders orders = Orders.at(cluster.node(1))) {
                orders.send("lost", 3, 4);
                tier.awaitArchived("lost");
                assertThat(tier.objects("lost").stream().map(Path::getParent).distinct())
                        .as("origins")
                        .hasSize(2);
                for (String topic : List.of("cold", "warm", "lost")) {
                    assertThat(orders.pull(topic, 3)).containsExactly(0, 1, 2, 3);
                }
            }
        }
    }

    @Test
    void chunksThatOnlyUnappliedEntriesNameAreUsedAndCleanedUp() throws Exception {
        try (TierCluster tier = start()) {
            TestCluster cluster = tier.cluster();
            String topic = "recovered-" + uploadAndKeep(tier, "warm");
            List<Path> objects = tier.objects("warm");
            cluster.stop(1);
            Path data = cluster.directory(1);
            Files.move(data.resolve("store/state"), dir.resolve("state"));
            StoredEntry.inPartition(data, "warm#0.").losePayload();
            StoredEntry.inMetadata(data, "warm").losePayload();
            assertThat(RecoverRun.on(cluster, 1, "--confirm").output())
                    .doesNotContainPattern(topic + " .*LOST")
                    .contains("The recovery is complete");
            cluster.start(1);
            try (Orders orders = Orders.at(cluster.node(1))) {
                assertThat(orders.pull(topic, 3)).containsExactly(0, 1, 2, 3);
                orders.client().admin().deleteTopic(topic);
            }
            Nodes.await("the objects are deleted", () -> objects.stream().noneMatch(Files::exists));
        }
    }

    @Test
    void aNodeStartsOnceTheArchiveHasRepairedAllOfItsLog() throws Exception {
        try (TierCluster tier = start()) {
            TestCluster cluster = tier.cluster();
            uploadAndKeep(tier, "warm");
            cluster.stop(1);
            StoredEntry.inPartition(cluster.directory(1), "warm#0.").losePayload();
            assertThat(RecoverRun.on(cluster, 1, "--confirm").output()).doesNotContain("LOST");
            Files.move(tier.storeDirectory(), dir.resolve("unmounted"));
            cluster.start(1);
            try (Orders orders = Orders.at(cluster.node(1))) {
                assertThat(orders.pull("warm", 3)).containsExactly(0, 1, 2, 3);
            }
        }
    }

    @Test
    void aRunningNodeRepairsFromTheArchiveAndDoesNotGiveUpWhatIsThere() throws Exception {
        try (TierCluster tier = start()) {
            BrokerNode node = tier.nodes().get(0);
            uploadAndKeep(tier, "warm");
            Orders orders = new Orders(tier.client());
            orders.create("padding", 20); // the log rewrites its last block
            tier.failStore();
            StoredEntry.inPartition(tier.cluster().directory(1), "warm#1.").flipBit();
            assertThat(Orders.command(node, 1, "node scrub --accept-loss --rate 1GiB"))
                    .contains("not given up while the archive may have it");
            tier.restoreStore();
            Nodes.await("the repair", () -> node.view().store().scrubber().entriesRepaired() == 1);
            assertThat(orders.pull("warm", 3)).containsExactly(0, 1, 2, 3);
        }
    }

    private TierCluster start() throws Exception {
        return TierCluster.start(dir, 1, Map.of("log.spare.bytes", "0", "tier.delete.delay", "1s"));
    }

    /** Creates a topic whose four messages are both in the store and in the log, and returns its uid. */
    private static long uploadAndKeep(TierCluster tier, String topic) throws Exception {
        long uid = tier.createTopic(topic, 1, TopicSettings.defaults().withLocalRetention(Duration.ofHours(1)));
        new Orders(tier.client()).send(topic, 0, 4);
        Nodes.await(
                "the upload",
                () -> tier.onLeader(
                        new GroupId(uid, 0), machine -> machine.archive().archivedOffset() == 4));
        return uid;
    }

    private static void assertDumpReportsTheArchive(Path data) {
        String all = dump(data, 0, 1);
        assertThat(all)
                .contains("topic copy partition 0: offsets 0 to 2 are archived")
                .doesNotContain("corrupt");
        assertThat(Orders.numbersIn(all)).containsExactly(3);
        assertThat(Orders.numbersIn(dump(data, 3, 0))).containsExactly(3);
    }

    private static String dump(Path data, long fromOffset, int expectedStatus) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int status = new CommandLine(new DumpCommand(out, out))
                .execute("--dir", data.toString(), "--topic", "copy", "--from-offset", Long.toString(fromOffset));
        assertThat(status).as(out.toString(UTF_8)).isEqualTo(expectedStatus);
        return out.toString(UTF_8);
    }
}
