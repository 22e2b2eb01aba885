package io.raftmq.broker.system.tier;

import static io.raftmq.broker.NodeInternals.apiOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TierCluster;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.client.Admin;
import io.raftmq.client.DiskFullPolicy;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.ScrubStatus;
import io.raftmq.client.SettingsChange;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ArchivePurgedRequest;
import io.raftmq.client.wire.proto.ProduceRequest;
import io.raftmq.store.GroupId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cleanup, the scrub and disk pressure on one node with a small log. Chunks are uploaded early only for a short local retention or for space. */
@Tag("cluster")
class TierCleanupTest {
    private static final int MIB = 1 << 20;

    private static TierCluster tier;
    private static BrokerNode node;
    private static Admin admin;
    private static Producer producer;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        tier = TierCluster.start(
                dir,
                1,
                Map.of(
                        "log.max.bytes",
                        "128MiB",
                        "tier.chunk.bytes",
                        "16MiB",
                        "tier.chunk.age",
                        "1h",
                        "tier.delete.delay",
                        "0s"));
        node = tier.nodes().get(0);
        admin = tier.client().admin();
        producer = tier.client()
                .producer(ProducerOptions.builder()
                        .deliveryTimeout(Duration.ofMinutes(2))
                        .build());
    }

    @AfterEach
    void restoreStore() {
        tier.restoreStore();
    }

    @AfterAll
    static void stop() {
        tier.close();
        node = null;
    }

    @Test
    void anOutageStopsOnlyTheTieredTopicWhichThenOutgrowsTheDisk() throws Exception {
        GroupId plain = new GroupId(tier.createTopic("plain", 1, TopicSettings.defaults()), 0);
        GroupId bulk = new GroupId(
                tier.createTopic("bulk", 1, TopicSettings.defaults().withLocalRetention(Duration.ofDays(1))), 0);
        send("plain", 3, MIB);
        tier.failStore();
        CompletableFuture<Void> sent =
                CompletableFuture.runAsync(() -> send("bulk", 105, MIB), task -> new Thread(task).start());

        try (WireProbe probe = new WireProbe(node.clientPort())) {
            // Not a valid batch, so it is never stored.
            ProduceRequest request =
                    ProduceRequest.newBuilder().setTopicUid(bulk.topicUid()).build();
            Nodes.await(
                    "the tiered topic is refused",
                    () -> node.view().disk().roomBytes() < 8 * MIB
                            && probe.ask(ApiKey.PRODUCE, request, new byte[2 * MIB])
                                    .failure()
                                    .getMessage()
                                    .contains("the object store is failing"));
        }
        send("plain", 1, MIB);
        assertThat(sent).isNotDone();
        tier.restoreStore();
        sent.get();

        assertThat(offsets(plain)).containsExactly(0L, 4L);
        assertThat(offsets(bulk)).containsExactly(0L, 105L);
        admin.deleteTopic("bulk");
    }

    @Test
    void aShortNodeDeletesOnlyUntieredMessagesAndFreesArchivedOnesUnderAnyPolicy() throws Exception {
        TopicSettings day = TopicSettings.defaults().withLocalRetention(Duration.ofDays(1));
        GroupId unarchived = new GroupId(tier.createTopic("unarchived", 1, day), 0);
        GroupId kept = new GroupId(
                tier.createTopic(
                        "kept", 1, day.withRetention(Duration.ofMillis(-1)).withDiskFullPolicy(DiskFullPolicy.REFUSE)),
                0);
        GroupId untiered = new GroupId(tier.createTopic("untiered", 1, TopicSettings.defaults()), 0);
        send("unarchived", 3, 100);
        send("kept", 3, MIB);
        send("untiered", 17, MIB);
        long cached = archived("cached").topicUid();
        tier.awaitArchived("cached");
        assertThat(tier.cluster().fetchAll(cached)).hasSize(1);

        admin.alterSettings(new SettingsChange(1, Map.of("disk.trim.percent", "1"), Set.of(), true));
        try {
            Nodes.await("untiered messages are deleted", () -> offsets(untiered).get(0) > 0);
            Nodes.await(
                    "local copies are freed",
                    () -> tier.onLeader(kept, machine -> machine.archive().localBytes() < 3 * MIB));
            Nodes.await(
                    "the read cache is empty",
                    () -> node.view().counters().tier().cacheBytes.get() == 0);
            send("unarchived", 1, 100);
        } finally {
            admin.alterSettings(new SettingsChange(1, Map.of(), Set.of("disk.trim.percent"), true));
            Nodes.await("the node has room", () -> !node.view().disk().isShort());
        }

        assertThat(offsets(unarchived)).containsExactly(0L, 4L);
        assertThat(offsets(kept)).containsExactly(0L, 3L);
        admin.deleteTopic("untiered");
    }

    @Test
    void orphansAndExpiredChunksGoAfterTheTierIsTurnedOff() throws Exception {
        GroupId id = archived("expiring");
        Path chunk = tier.objects("expiring").get(0);
        admin.alterTopic("expiring", 0, TopicSettings.defaults().withoutLocalRetention());
        long next = tier.onLeader(id, machine -> machine.archive().nextIndex());
        Path temporary = Files.createFile(Path.of(chunk + "-1.tmp"));
        Path uncommitted =
                Files.createFile(chunk.resolveSibling("log-" + next + "-" + (next + 99) + "-" + "0".repeat(32)));

        Nodes.await("the orphans are gone", () -> Files.notExists(temporary) && Files.notExists(uncommitted));
        assertThat(chunk).exists();

        admin.alterTopic("expiring", 0, TopicSettings.defaults().withRetention(Duration.ofSeconds(1)));
        Nodes.await(
                "the rows are gone",
                () -> tier.onLeader(
                        id,
                        machine ->
                                machine.archive().isEmpty() && machine.archive().deadCount() == 0));
        assertThat(chunk).doesNotExist();
    }

    @Test
    void aTopicThatIsDeletedDuringAnOutageLosesItsObjectsAndLateUploads() throws Exception {
        long uid = archived("deleted").topicUid();
        Path chunk = tier.objects("deleted").get(0);
        tier.failStore();
        admin.deleteTopic("deleted");
        assertThat(apiOf(node).image().deletedArchives()).containsEntry(uid, 1);

        tier.restoreStore();
        Nodes.await("the object is gone", () -> Files.notExists(chunk));
        Files.createFile(chunk);
        Nodes.await("the late upload is gone", () -> Files.notExists(chunk));

        node.view()
                .meta()
                .submit(
                        ApiKey.ARCHIVE_PURGED,
                        ArchivePurgedRequest.newBuilder().setTopicUid(uid).build())
                .get();
        assertThat(apiOf(node).image().deletedArchives()).doesNotContainKey(uid);
    }

    @Test
    void theScrubNamesADamagedObjectAndReportsAnOutage() throws Exception {
        archived("scrubbed");
        tier.awaitArchived("scrubbed");
        Path chunk = tier.objects("scrubbed").get(0);
        byte[] intact = Files.readAllBytes(chunk);
        Files.write(chunk, new byte[intact.length]);
        assertThat(scrub())
                .singleElement()
                .asString()
                .contains(chunk.getFileName().toString(), "scrubbed/0", "SHA-256");
        assertThat(node.view().counters().tier().damaged.recent()).hasSize(1);

        Files.write(chunk, intact);
        assertThat(scrub()).isEmpty();
        assertThat(node.view().counters().tier().damaged.recent()).isEmpty();

        tier.failStore();
        assertThat(scrub()).singleElement().asString().contains("not all checked", "the store is down");
    }

    private static List<String> scrub() throws Exception {
        admin.startScrub(1, 4_096L * MIB);
        Nodes.await(
                "the scrub has ended", () -> admin.scrubStatus(1).orElseThrow().finished());
        return admin.scrubStatus(1).orElseThrow().findings().stream()
                .map(ScrubStatus.Finding::description)
                .toList();
    }

    private static GroupId archived(String topic) throws Exception {
        GroupId id = new GroupId(tier.createTopic(topic, 1), 0);
        send(topic, 1, 100);
        Nodes.await(
                topic + " is archived",
                () -> tier.onLeader(id, machine -> !machine.archive().hasUnarchived()));
        return id;
    }

    private static List<Long> offsets(GroupId id) throws Exception {
        return tier.onLeader(id, machine -> List.of(machine.logStartOffset(), machine.endOffset()));
    }

    private static void send(String topic, int count, int bytes) {
        byte[] body = new byte[bytes];
        new Random(5).nextBytes(body);
        for (int i = 0; i < count; i++) {
            producer.send(Message.of(topic, body));
        }
    }
}
