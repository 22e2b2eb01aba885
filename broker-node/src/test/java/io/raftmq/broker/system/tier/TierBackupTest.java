package io.raftmq.broker.system.tier;

import static io.raftmq.broker.NodeInternals.apiOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.MessageLite;
import io.raftmq.broker.fixture.BackupTool;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.fixture.TierCluster;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.cli.backup.Backups;
import io.raftmq.client.objectstore.DirectoryStore;
import io.raftmq.client.ops.Losses;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.BackupPartitionRequest;
import io.raftmq.client.wire.proto.BackupStep;
import io.raftmq.client.wire.proto.RestoreReplicaRequest;
import io.raftmq.store.GroupId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backup and restore of a topic whose messages are only in the tier's store. */
@Tag("cluster")
final class TierBackupTest {
    @TempDir
    static Path shared;

    private static TierCluster tier;

    @TempDir
    Path dir;

    private Path store;
    private BackupTool tool;
    private GroupId id;
    private final List<String> sent = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        tier = TierCluster.start(shared, 1, Map.of("tier.delete.delay", "0s"));
    }

    @AfterAll
    static void stop() {
        tier.close();
    }

    @BeforeEach
    void archiveTwoChunks() throws Exception {
        store = dir.resolve("backup");
        tool = new BackupTool(tier.nodes().get(0), store);
        id = new GroupId(tier.createTopic("orders", 1), 0);
        upload("first");
        archive("second");
    }

    @AfterEach
    void deleteTopics() {
        tier.restoreStore();
        tool.calls()
                .metadata()
                .getTopicsList()
                .forEach(topic -> tool.client.admin().deleteTopic(topic.getName()));
        tool.close();
    }

    @Test
    void eachChunkIsCopiedOnceAndARestoredTopicOwnsItsObjects() throws Exception {
        tool.run(0, "backup create STORE");
        List<String> before = objectNames();
        byte[] severalPieces = new byte[1_200_000];
        new Random(1).nextBytes(severalPieces);
        upload(HexFormat.of().formatHex(severalPieces));
        archive("fourth");
        tool.run(0, "topic alter orders --local-retention off");
        List<String> all = objectNames();
        List<String> written = new ArrayList<>();
        assertThatThrownBy(() -> tool.backUp(false, key -> {
                    if (key.endsWith(all.get(all.size() - 1))) {
                        throw new IOException("down");
                    }
                    written.add(name(Path.of(key)));
                }))
                .hasMessage("down");
        tool.backUp(false, key -> written.add(name(Path.of(key))));
        assertThat(written).filteredOn(all::contains).isEqualTo(all.subList(before.size(), all.size()));

        tool.run(0, "backup prune STORE --keep 1 --yes");
        deleteWithObjects("orders");
        assertThat(tool.run(0, "restore STORE --topic orders --as copy --yes"))
                .contains("of archived messages", "holding 4 messages");
        tool.run(0, "backup create STORE");
        deleteWithObjects("copy");
        tool.run(0, "restore STORE --topic copy --as orders --yes");
        tool.run(0, "topic alter orders --local-retention 1ms");
        archive("after the restore");
        assertThat(tool.bodies("orders", 0)).isEqualTo(sent);
    }

    @Test
    void aSpilledTailOfArchivedMessagesIsRestoredInOrder() throws Exception {
        int parked = (int) PartitionLimits.DEFAULT.maxOutstandingMessages() + 2_000;
        GroupId fifo = new GroupId(tier.createTopic("fifo", 1), 0);
        try (Producer producer = tool.client.producer()) {
            IntStream.range(0, parked)
                    .mapToObj(i -> producer.sendAsync(Message.builder("fifo")
                            .messageGroup("blocked")
                            .body("" + i)
                            .build()))
                    .toList()
                    .forEach(CompletableFuture::join);
            producer.send(Message.builder("fifo")
                    .messageGroup("healthy")
                    .body("other")
                    .build());
        }
        tier.awaitArchived("fifo");
        SimpleConsumerOptions options = SimpleConsumerOptions.builder("billing")
                .subscribe("fifo")
                .startFrom(StartFrom.earliest())
                .build();
        try (SimpleConsumer consumer = tool.client.simpleConsumer(options)) {
            MessageView head = receive(consumer, 1).get(0);
            consumer.ack(receive(consumer, 1));
            assertThat(tier.onLeader(fifo, PartitionMachine::unprotectedOffsets))
                    .as("groups with a tail")
                    .containsKey("billing");
            assertThat(tool.run(0, "topic alter fifo --retention-bytes 1 --dry-run"))
                    .contains("billing");
            consumer.retry(head, Duration.ZERO);
        }
        tool.run(0, "backup create STORE");
        deleteWithObjects("fifo");
        tool.run(0, "restore STORE --topic fifo --yes");

        try (SimpleConsumer consumer = tool.client.simpleConsumer(options)) {
            int next = 0;
            while (next < 200) {
                List<MessageView> messages = receive(consumer, 1_000);
                for (MessageView message : messages) {
                    assertThat(message.bodyAsString()).isEqualTo("" + next++);
                }
                consumer.ack(messages);
            }
            assertThat(Losses.ofDeletingGroup(tool.client.admin(), "billing")
                            .groups()
                            .get(0)
                            .lag())
                    .isEqualTo(parked - next);
        }
    }

    private static List<MessageView> receive(SimpleConsumer consumer, int max) throws Exception {
        List<MessageView> received = new ArrayList<>();
        Nodes.await(
                "a message", () -> received.addAll(consumer.receive(max, Duration.ofHours(1), Duration.ofSeconds(1))));
        return received;
    }

    @Test
    void aNewClusterNeedsAStoreOfItsOwn() throws Exception {
        tool.run(0, "backup create STORE");
        try (TestCluster other = new TestCluster(dir, 1, Map.of())) {
            assertRefused(other, "node 1 has no tier.store");
            other.restartWith(1, Map.of("tier.store", tier.storeDirectory().toString()));
            assertRefused(other, "belongs to another cluster");
            other.restartWith(
                    1,
                    Map.of(
                            "tier.store",
                            Files.createDirectory(dir.resolve("tier")).toString()));
            try (BackupTool target = new BackupTool(other.node(1), store)) {
                target.run(0, "restore STORE --yes");
                assertThat(target.bodies("orders", 0)).isEqualTo(sent);
            }
        }
    }

    @Test
    void anInterruptedRestoreContinuesWithTheChunksThatTheStoreLacks() throws Exception {
        tool.run(0, "backup create STORE");
        List<String> names = objectNames();
        deleteWithObjects("orders");
        assertThatThrownBy(tool.plan("orders", List.of(), tool.store(key -> {
                    if (key.endsWith(names.get(1))) {
                        throw new IOException("down");
                    }
                }))::run)
                .hasMessage("down");
        List<String> read = new ArrayList<>();
        tool.plan("orders", List.of(), tool.store(key -> read.add(name(Path.of(key)))))
                .run();
        assertThat(read).contains(names.get(1)).doesNotContain(names.get(0));
        assertThat(tool.bodies("orders", 0)).isEqualTo(sent);
    }

    @Test
    void aBadObjectIsNamedOnEitherSide() throws Exception {
        tool.run(0, "backup create STORE");
        Path object = tier.objects("orders").get(0);
        Path copy = store.resolve("chunks").resolve(TierStore.prefix(id)).resolve(name(object));
        BackupPartitionRequest read = request()
                .setStep(BackupStep.BACKUP_ARCHIVE)
                .setChunk(saved().getArchive(0))
                .build();
        Files.write(object, new byte[(int) Files.size(object)]);
        assertFails(ApiKey.BACKUP_PARTITION, read, ErrorCode.DAMAGED_DATA, name(object), "is damaged");
        Files.delete(object);
        assertFails(ApiKey.BACKUP_PARTITION, read, ErrorCode.DAMAGED_DATA, name(object), "is missing");
        Files.copy(copy, object);
        assertThat(tool.bodies("orders", 0)).isEqualTo(sent);

        Files.write(copy, new byte[(int) Files.size(copy)]);
        assertThat(tool.run(1, "backup verify STORE")).contains(name(copy), "damaged");
        tool.run(0, "backup create STORE --full");
        tool.run(0, "backup verify STORE");

        tier.failStore();
        assertFails(ApiKey.BACKUP_PARTITION, read, ErrorCode.BUSY, "the store is down");
        tool.run(0, "backup create STORE");
    }

    @Test
    void chunksThatExpireDuringABackupAreStillCopied() throws Exception {
        tool.backUp(false, key -> {
            if (key.contains("state-")) {
                tool.client
                        .admin()
                        .alterTopic("orders", 1, TopicSettings.defaults().withRetention(Duration.ofSeconds(1)));
                Nodes.await(
                        "the chunks expire",
                        () -> tier.onLeader(id, machine -> machine.archive().isEmpty()));
            }
        });
        tool.run(0, "restore STORE --topic orders --as copy --retention none --yes");
        assertThat(tool.bodies("copy", 0)).isEqualTo(sent);
    }

    @Test
    void olderToolsAndMisdirectedRequestsAreRefused() throws Exception {
        tool.run(0, "backup create STORE");
        DirectoryStore files = new DirectoryStore(store);
        assertThat(files.get(files.list("backups/").firstKey(), 8, 4))
                .as("the manifest's version")
                .containsExactly(0, 0, 0, 3);
        tool.run(0, "topic alter orders --local-retention off");
        assertFails(
                ApiKey.BACKUP_PARTITION,
                request().build(),
                ErrorCode.INVALID_ARGUMENT,
                "would omit the archived messages");

        RestoreReplicaRequest.Builder write = RestoreReplicaRequest.newBuilder()
                .setTopicUid(id.topicUid())
                .setStep(BackupStep.BACKUP_ARCHIVE)
                .setChunk(saved().getArchive(0));
        assertFails(ApiKey.RESTORE_REPLICA, write.build(), ErrorCode.INVALID_ARGUMENT, "is not being restored");
        assertFails(
                ApiKey.RESTORE_REPLICA, write.setOffset(-1).build(), ErrorCode.INVALID_ARGUMENT, "outside the chunk");
        write.getChunkBuilder().setSize(Integer.MAX_VALUE);
        assertFails(ApiKey.RESTORE_REPLICA, write.build(), ErrorCode.INVALID_ARGUMENT, "a chunk must have");
    }

    @Test
    void aBackupInTheTiersStoreSharesNoObjectWithIt() throws Exception {
        Path same = tier.storeDirectory();
        Path inside = same.resolve("inside");
        assertThat(tool.run(0, "backup create " + same)).contains("is also a tier.store");
        tool.run(0, "backup create " + same);
        tool.run(0, "backup create " + inside);
        tool.run(0, "backup prune " + same + " --keep 1 --yes");
        assertThat(tool.bodies("orders", 0)).isEqualTo(sent);
        deleteWithObjects("orders");
        tool.run(0, "backup verify " + same);
        tool.run(0, "backup verify " + inside);
    }

    private void assertRefused(TestCluster cluster, String reason) throws Exception {
        try (BackupTool target = new BackupTool(cluster.node(1), store)) {
            assertThat(target.run(1, "restore STORE --yes")).contains(reason);
            assertThat(target.calls().metadata().getTopicsList()).isEmpty();
        }
    }

    private static void assertFails(ApiKey<?, ?> api, MessageLite request, ErrorCode code, String... words)
            throws IOException {
        WireProbe.Reply reply = tier.cluster().ask(api, request);
        assertThat(reply.code()).isEqualTo(code);
        assertThat(reply.failure().getMessage()).contains(words);
    }

    private void archive(String body) throws Exception {
        upload(body);
        tier.awaitArchived("orders");
    }

    private void upload(String body) throws Exception {
        tool.send("orders", 0, body);
        sent.add(body);
        GroupId current =
                apiOf(tier.nodes().get(0)).image().topic("orders").orElseThrow().group(0);
        Nodes.await(
                "the upload",
                () -> tier.onLeader(current, machine -> machine.archive().archivedOffset() == sent.size()));
    }

    private void deleteWithObjects(String topic) throws Exception {
        List<Path> objects = tier.objects(topic);
        assertThat(objects).isNotEmpty();
        tool.client.admin().deleteTopic(topic);
        Nodes.await(
                "the objects of " + topic + " are deleted",
                () -> objects.stream().noneMatch(Files::exists));
    }

    private BackupPartitionRequest.Builder request() {
        return BackupPartitionRequest.newBuilder().setTopicUid(id.topicUid());
    }

    private BackupPartition saved() throws IOException {
        return new Backups(new DirectoryStore(store)).manifest(null).getPartitions(0);
    }

    private List<String> objectNames() throws Exception {
        return tier.onLeader(id, machine -> machine.archive().liveChunks(0, 100)).stream()
                .map(chunk -> name(Path.of(TierStore.key(id, chunk))))
                .toList();
    }

    private static String name(Path file) {
        return file.getFileName().toString();
    }
}
