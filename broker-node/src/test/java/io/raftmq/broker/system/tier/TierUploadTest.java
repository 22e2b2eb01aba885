package io.raftmq.broker.system.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.fixture.TierCluster;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.BackupEntry;
import io.raftmq.store.GroupId;
import io.raftmq.store.RaftGroup;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class TierUploadTest {
    private static final TopicSettings FOR_A_DAY = TopicSettings.defaults().withLocalRetention(Duration.ofDays(1));

    @TempDir
    static Path dir;

    private static TierCluster tier;
    private static Producer producer;

    @BeforeAll
    static void start() throws Exception {
        tier = TierCluster.start(dir, 3, Map.of("tier.chunk.age", "1h"));
        producer = tier.client().producer(ProducerOptions.builder().build());
    }

    @AfterAll
    static void stop() {
        producer.close();
        tier.close();
    }

    @AfterEach
    void restore() throws Exception {
        tier.restoreStore();
        Nodes.await(
                "the store is back",
                () -> tier.nodes().stream().allMatch(node -> node.view().tier().isAvailable()));
    }

    @Test
    void sendsGoOnWhileTheStoreHangsAndChunksThenFollowWithoutGaps() throws Exception {
        GroupId id = new GroupId(tier.createTopic("slow", 1, FOR_A_DAY.withReplicationFactor(1)), 0);
        tier.blockStore();
        send("slow", 20, 20_000);
        send("slow", 1, 200_000);
        send("slow", 1, 10);
        Nodes.await("concurrent uploads", () -> tier.blockedWrites() >= 2);
        assertThat(chunks(id)).isEmpty();
        tier.restoreStore();
        Nodes.await("the full chunks", () -> figure(id, Archive::archivedOffset) >= 21);
        Nodes.await("the rest", () -> {
            tier.nodes().forEach(node -> node.view().tier().uploadNow(id));
            return figure(id, Archive::archivedOffset) == 22;
        });

        assertThat(figure(id, Archive::localFrom)).isZero();
        List<Chunk> chunks = chunks(id);
        long next = chunks.get(0).firstIndex();
        for (Chunk chunk : chunks) {
            byte[] object = Files.readAllBytes(tier.storeDirectory().resolve(TierStore.key(id, chunk)));
            ByteBuffer entries = TierStore.format(id, chunk).body(TierStore.describe(chunk), object, 0);
            while (entries.hasRemaining()) {
                assertThat(BackupEntry.read(entries).index()).isEqualTo(next++);
            }
            assertThat(object.length <= 64 << 10 || chunk.firstIndex() == chunk.lastIndex())
                    .isTrue();
        }
    }

    @Test
    void nothingLeavesTheLogDuringAnOutage() throws Exception {
        GroupId id = new GroupId(tier.createTopic("outage", 1), 0);
        long failures = storeFailures();
        tier.failStore();
        for (int i = 0; i < 5; i++) {
            tier.cluster().produce(id.topicUid(), i);
        }
        Nodes.await("failed requests", () -> storeFailures() > failures + 1);
        assertThat(figure(id, Archive::archivedTo)).isZero();
        assertThat(tier.cluster().fetchAll(id.topicUid())).isEqualTo(TestCluster.bodies(5));
        tier.restoreStore();
        tier.awaitArchived("outage");
        assertThat(tier.cluster().fetchAll(id.topicUid())).isEqualTo(TestCluster.bodies(5));
    }

    @Test
    void idleAndDisabledPartitionsUploadNothing() throws Exception {
        GroupId idle = new GroupId(tier.createTopic("idle", 1), 0);
        GroupId off = new GroupId(tier.createTopic("off", 1), 0);
        tier.createTopic("clock", 1);
        tier.client().admin().alterTopic("off", 0, TopicSettings.defaults().withoutLocalRetention());
        Nodes.awaitMetadataSpread(tier.nodes());
        send("idle", 1, 10);
        tier.awaitArchived("idle");
        List<Chunk> before = chunks(idle);
        // What the cleanup asks for when it takes a slow upload for an interrupted one.
        tier.nodes()
                .forEach(
                        node -> node.view().tier().uploadNow(idle, before.get(0).firstIndex()));
        send("off", 2, 50_000);
        send("clock", 1, 10);
        tier.awaitArchived("clock");
        assertThat(chunks(idle)).isNotEmpty().isEqualTo(before);
        assertThat(chunks(off)).isEmpty();
    }

    @Test
    void aPendingTimerDoesNotHoldTheLogOrCauseEndlessUploads() throws Exception {
        GroupId id = new GroupId(tier.createTopic("timer", 1), 0);
        byte[] body = new byte[100_000];
        new Random(2).nextBytes(body);
        producer.send(
                Message.builder("timer").body(body).delay(Duration.ofHours(5)).build());
        send("timer", 1, 300_000);
        tier.awaitArchived("timer");
        tier.createTopic("ticks", 1);
        for (int i = 0; i < 2; i++) {
            send("ticks", 1, 10);
            tier.awaitArchived("ticks");
        }
        // The timer's rewritten body stays local, and need not have been uploaded as well.
        assertThat(figure(id, Archive::archivedBytes)).isBetween(300_000L, 650_000L);
        long pending = tier.onLeader(id, machine -> machine.waiting().pendingTimers());
        assertThat(pending).isEqualTo(1);
    }

    @Test
    void aNewReplicaCopiesOnlyTheTail() throws Exception {
        GroupId id = new GroupId(
                tier.createTopic(
                        "moved",
                        1,
                        TopicSettings.defaults().withReplicationFactor(1).withLocalRetentionBytes(50_000)),
                0);
        int from = tier.cluster().leaderOf(id.topicUid());
        int to = from % 3 + 1;
        send("moved", 50, 20_000);
        // By index, because the size of a trimmed log is only an estimate.
        Nodes.await(
                "the local trim",
                () -> figure(id, Archive::localBytes) <= 50_000
                        && replica(from, id).firstIndex() >= figure(id, Archive::localFrom));
        tier.client().admin().movePartition(new TopicPartition("moved", 0), List.of(to));
        Nodes.await("the move", () -> tier.cluster().leaderOf(id.topicUid()) == to);
        assertThat(replica(to, id).logBytes()).isBetween(20_000L, 110_000L);
        assertThat(tier.cluster().fetchAll(id.topicUid())).hasSize(50);
    }

    @Test
    void aNodeWithoutTheStoreStartsAndKeepsItsLogUntilTheStoreIsMounted() throws Exception {
        GroupId id = new GroupId(tier.createTopic("unmounted", 1), 0);
        int stray = tier.cluster().partition(id.topicUid()).getReplicas(2);
        Path mount = dir.resolve("mount");
        tier.cluster().restartWith(stray, Map.of("tier.store", mount.toString()));
        TierStore store = tier.cluster().node(stray).view().tier();
        try {
            Nodes.await("the failed check", () -> store.lastFailure().contains("mounted"));
            // The second trim is a round later, so this node has had the time for the first.
            for (int round = 0; round < 2; round++) {
                // A replica that lags behind a trim would get a snapshot instead of the message.
                tier.blockStore();
                send("unmounted", 1, 20_000);
                long sent = 20_000L * (round + 1);
                Nodes.await("the message in its log", () -> replica(stray, id).logBytes() > sent);
                tier.restoreStore();
                Nodes.await("local retention", () -> figure(id, Archive::localBytes) == 0);
                long cut = figure(id, Archive::localFrom);
                Nodes.await(
                        "another node's trim", () -> replica(stray % 3 + 1, id).firstIndex() >= cut);
            }
            assertThat(replica(stray, id).logBytes()).isGreaterThan(40_000);
            assertThat(mount).doesNotExist();
        } finally {
            Files.createSymbolicLink(mount, tier.storeDirectory());
        }
        tier.awaitArchived("unmounted");
        assertThat(store.isVerified()).isTrue();
    }

    private static void send(String topic, int count, int bytes) {
        byte[] body = new byte[bytes];
        new Random(1).nextBytes(body);
        for (int i = 0; i < count; i++) {
            producer.send(Message.builder(topic).body(body).build());
        }
    }

    private static long figure(GroupId id, ToLongFunction<Archive> figure) throws Exception {
        return tier.onLeader(id, machine -> figure.applyAsLong(machine.archive()));
    }

    private static List<Chunk> chunks(GroupId id) throws Exception {
        return tier.onLeader(id, machine -> machine.archive().liveChunks(0, 1_000));
    }

    private static RaftGroup replica(int node, GroupId id) throws Exception {
        Nodes.await(
                "the replica",
                () -> tier.cluster().node(node).view().store().group(id).isPresent());
        return tier.cluster().node(node).view().store().group(id).orElseThrow();
    }

    private static long storeFailures() {
        return tier.nodes().stream()
                .mapToLong(node -> node.view().counters().tier().storeFailures.sum())
                .sum();
    }
}
