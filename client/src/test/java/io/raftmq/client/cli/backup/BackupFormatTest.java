package io.raftmq.client.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.admin.ClusterAdmin;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.objectstore.BadBackupException;
import io.raftmq.client.objectstore.ChunkFormat;
import io.raftmq.client.objectstore.DirectoryStore;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.BackupEntry;
import io.raftmq.client.wire.BackupEntryDecoder;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.BackupChunk;
import io.raftmq.client.wire.proto.BackupManifest;
import io.raftmq.client.wire.proto.BackupMetadataResponse;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.BackupPoint;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The stored format, what damage does to it, and what a prune may delete. */
class BackupFormatTest {
    private static final String ID = "20270101-000000-000-0001";
    private static final String LATER = "20270102-000000-000-0001";
    private static final BackupPoint POINT = BackupPoint.newBuilder()
            .setTopicUid(7)
            .setPartition(1)
            .setFirstIndex(5)
            .setPriorTerm(2)
            .setAppliedIndex(6)
            .setAppliedTerm(3)
            .build();
    private static final ChunkFormat FORMAT = new ChunkFormat("cluster-a", POINT);
    private static final List<BackupEntry> ENTRIES = List.of(
            entry(4, 2, BackupEntry.DATA, "trimmed"),
            entry(5, 3, BackupEntry.CONFIGURATION, ""),
            entry(6, 3, BackupEntry.DATA, "kept"));
    private static final ChunkFormat.Encoded LOG = FORMAT.log(ENTRIES);

    @TempDir
    Path dir;

    private ObjectStore store;
    private Backups backups;

    @BeforeEach
    void writeOneBackup() throws IOException {
        store = new DirectoryStore(dir);
        backups = new Backups(store);
        write(ID, "state");
    }

    @Test
    void versionOneIsWrittenAndReadAsPinned() throws IOException {
        StringBuilder written = new StringBuilder();
        for (String key : store.list("").keySet()) {
            written.append(key + " " + HexFormat.of().formatHex(store.get(key, 10_000)) + "\n");
        }
        assertThat(written.toString()).isEqualTo(Files.readString(Path.of("src/test/resources/backup-v1.txt")));

        BackupManifest manifest = backups.manifest(null);
        BackupPartition partition = manifest.getPartitions(0);
        assertThat(UTF_8.decode(backups.read(manifest, partition, partition.getState(0)))
                        .toString())
                .isEqualTo("state");
        assertThat(new BackupEntryDecoder().add(backups.read(manifest, partition, partition.getLog(0))))
                .isEqualTo(ENTRIES.subList(1, 3));
    }

    @Test
    void everyFlippedByteAndEveryTruncationIsRefusedByName() throws IOException {
        for (String key : store.list("").keySet()) {
            byte[] good = store.get(key, 10_000);
            for (int at = 0; at < good.length; at++) {
                byte[] flipped = good.clone();
                flipped[at] ^= 0x10;
                assertRefused(key, flipped, "");
                assertRefused(key, Arrays.copyOf(good, at), "truncated");
            }
            assertRefused(key, Arrays.copyOf(good, good.length + 1), "damaged");
            Files.write(dir.resolve(key), good);
        }
        verify();
    }

    @Test
    void missingForeignAndNewerObjectsAreToldApart() throws IOException {
        String key = FORMAT.key(LOG.chunk());
        assertRefused(
                key, new ChunkFormat("cluster-b", POINT).log(ENTRIES).content().array(), "another cluster");
        assertRefused(
                key, ByteBuffer.wrap(LOG.content().array().clone()).putInt(8, 2).array(), "format version 2");
        store.delete(key);
        assertThatThrownBy(this::verify)
                .hasMessageStartingWith("chunk " + key + " is missing")
                .hasMessageEndingWith("raftmq backup create --full");

        String manifest = "backups/" + ID;
        byte[] good = store.get(manifest, 10_000);
        BackupManifest.Builder gap = backups.manifest(ID).toBuilder();
        gap.getPartitionsBuilder(0).getPointBuilder().setAppliedIndex(7);
        assertRefused(manifest, ManifestFormat.encode(gap.build()), "do not cover");
        assertRefused(manifest, ByteBuffer.wrap(good).putInt(8, 4).array(), "format version 4");
        assertRefused(manifest, "PK some other archive".getBytes(UTF_8), "not a RaftMQ backup");
    }

    @Test
    void entriesAreReassembledFromPiecesOfAnySize() {
        BackupEntryDecoder decoder = new BackupEntryDecoder();
        List<BackupEntry> read = new ArrayList<>();
        for (BackupEntry entry : ENTRIES) {
            for (byte each : entry.encode()) {
                read.addAll(decoder.add(ByteBuffer.wrap(new byte[] {each})));
            }
        }
        assertThat(read).isEqualTo(ENTRIES);
        byte[] corrupt = ENTRIES.get(0).encode();
        corrupt[corrupt.length - 1]++;
        assertThatThrownBy(() -> decoder.add(ByteBuffer.wrap(corrupt))).hasMessage("log entry 4 is corrupt");
    }

    @Test
    void pruneKeepsSharedChunksAndFilesThatAreNotItsOwn() throws IOException {
        write(LATER, "later state");
        store.put("chunks/notes.txt", new byte[1]);
        Prune prune = new Prune(store, Clock.systemUTC());
        assertThat(prune.run(prune.plan(1)).chunks()).isEqualTo(1);
        assertThat(backups.ids()).containsExactly(LATER);
        assertThat(store.list("chunks/")).hasSize(3).containsKey("chunks/notes.txt");
        verify();
    }

    @Test
    void anIncompleteBackupDisplacesNoLastCopyAndOlderToolsRefuseIt() throws IOException {
        BackupManifest.Builder incomplete = backups.manifest(ID).toBuilder();
        incomplete.addGapsBuilder().setTopicUid(7).setPartition(1).setReason("offline");
        List<String> ids = List.of(LATER, "20270103-000000-000-0001", "20270104-000000-000-0001");
        for (String id : ids) {
            store.put(
                    "backups/" + id, ManifestFormat.encode(incomplete.setId(id).build()));
            incomplete.clearPartitions();
        }
        assertThat(ByteBuffer.wrap(store.get("backups/" + LATER, 8, 4)).getInt())
                .isEqualTo(2);
        assertThat(Gap.in(backups.manifest(LATER)).get(0).olderCopy()).isNotNull();
        Prune prune = new Prune(store, Clock.systemUTC());
        assertThat(prune.run(prune.plan(1)).kept()).containsExactly(ID, LATER, ids.get(2));
        write("20270105-000000-000-0001", "state");
        assertThat(prune.plan(1).kept()).hasSize(1);
    }

    @Test
    void aPartialCopyDoesNotDisplaceTheLastWholeOne() throws IOException {
        BackupManifest.Builder manifest = backups.manifest(ID).toBuilder();
        manifest.addGapsBuilder().setTopicUid(7).setPartition(2).setReason("offline");
        store.put("backups/" + ID, ManifestFormat.encode(manifest.build()));
        manifest.addGapsBuilder().setTopicUid(7).setPartition(1).setPartial(true);
        store.put(
                "backups/" + LATER, ManifestFormat.encode(manifest.setId(LATER).build()));
        assertThat(new Prune(store, Clock.systemUTC()).plan(1).kept()).containsExactly(ID, LATER);
    }

    @Test
    void aWrongClockDoesNotMakeAPruneDeleteTheNewestBackup() throws IOException {
        for (String year : List.of("2099", "2028", "1999")) {
            String id = ManifestFormat.newId(Instant.parse(year + "-01-01T00:00:00Z"), backups.ids());
            write(id, year);
            assertThat(new Prune(store, Clock.systemUTC()).plan(1).kept()).containsExactly(id);
        }
    }

    @Test
    void pruneSparesABackupThatFinishedAfterThePlan() throws IOException {
        put(FORMAT.state(ByteString.copyFromUtf8("later state")));
        Prune prune = new Prune(store, Clock.systemUTC());
        Prune.Plan plan = prune.plan(1);
        assertThat(plan.chunks()).isEqualTo(1);
        write(LATER, "later state");
        assertThat(prune.run(plan).chunks()).isZero();
        verify();
    }

    @Test
    void pruneSeesManifestsBehindASymbolicLink() throws IOException {
        Files.createSymbolicLink(dir.resolve("backups"), Files.move(dir.resolve("backups"), dir.resolve("moved")));
        Prune prune = new Prune(store, Clock.systemUTC());
        assertThat(prune.run(prune.plan(1)).chunks()).isZero();
        verify();
    }

    @Test
    void pruneRefusesIfTheNewestBackupLacksAChunk() throws IOException {
        String chunk = store.list("chunks/").keySet().iterator().next();
        store.delete(chunk);
        assertThatThrownBy(() -> new Prune(store, Clock.systemUTC()).plan(1)).hasMessageContaining(chunk);
    }

    @Test
    void pruneRefusesIfAKeptManifestIsUnreadable() throws IOException {
        store.put("backups/" + LATER, new byte[0]);
        assertThatThrownBy(() -> new Prune(store, Clock.systemUTC()).plan(1)).hasMessageContaining(LATER);
    }

    @Test
    void pruneWaitsForARunningBackupAndFencesAStalledOne() throws IOException {
        Clock now = Clock.systemUTC();
        try (StoreLock running = StoreLock.acquire(store, StoreLock.CREATE, now)) {
            put(FORMAT.state(ByteString.copyFromUtf8("in no manifest yet")));
            Prune prune = new Prune(store, now);
            assertThatThrownBy(() -> prune.run(prune.plan(1)))
                    .hasMessageContaining("a backup create or restore is running");
            assertThat(store.list("chunks/")).hasSize(3);
            running.check();

            Prune later = new Prune(store, Clock.offset(now, Duration.ofMinutes(20)));
            assertThat(later.run(later.plan(1)).chunks()).isEqualTo(1);
            assertThatThrownBy(running::check).hasMessageContaining("lost its lock");
        }
        StoreLock pruning = StoreLock.acquire(store, StoreLock.PRUNE, now);
        assertThatThrownBy(() -> StoreLock.acquire(store, StoreLock.CREATE, now))
                .hasMessageContaining("a backup prune is running");
        pruning.close();
        assertThat(store.list("locks/")).isEmpty();
    }

    @Test
    void aPruneStopsWhenABackupWithAWrongClockTakesItsLock() throws IOException {
        write(LATER, "later state");
        Clock ahead = Clock.offset(Clock.systemUTC(), Duration.ofHours(8));
        ObjectStore contested = (ObjectStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("delete") && arguments[0].equals(ManifestFormat.PREFIX + ID)) {
                        StoreLock.acquire(store, StoreLock.CREATE, ahead);
                    }
                    return method.invoke(store, arguments);
                });
        Prune prune = new Prune(contested, Clock.systemUTC());
        assertThatThrownBy(() -> prune.run(prune.plan(1))).hasMessageContaining("lost its lock");
        assertThat(store.list("chunks/")).hasSize(3);
    }

    @Test
    void aTransferTakesAtLeastAsLongAsItsRateSays() throws IOException {
        long began = System.nanoTime();
        Transfer transfer = new Transfer(1 << 20, line -> {});
        for (int i = 0; i < 4; i++) {
            transfer.moved(32 << 10);
        }
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofMillis(120));
    }

    @Test
    void anOlderNodeDoesNotLetATopicReturnWithoutItsRetries() throws IOException {
        write(LATER, "\0\0\0\1\0\0\0\0\2"); // one empty block of rows
        BackupManifest.Builder manifest = backups.manifest(LATER).toBuilder();
        manifest.addTopicsBuilder().setUid(8).setName("%RETRY%billing").setPartitions(1);
        Fault metadata = new Fault.Respond(BackupMetadataResponse.newBuilder()
                .setCluster(manifest.getCluster())
                .build());
        Map<ApiKey<?, ?>, Fault> responses =
                Map.of(ApiKey.BACKUP_METADATA, metadata, ApiKey.RESTORE_SURVEY, Fault.refuse(ErrorCode.UNKNOWN_API));
        RestorePlan.Options options =
                new RestorePlan.Options("orders", List.of(), null, null, null, false, false, false);
        try (FakeCluster cluster = new FakeCluster(1);
                RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
            cluster.brokers.get(0).script(frame -> responses.get(frame.api()));
            assertThatThrownBy(() -> RestorePlan.of(
                            backups, manifest.build(), ((ClusterAdmin) client.admin()).backups(), options))
                    .hasMessageContaining("groups need %RETRY%billing");
        }
    }

    private void assertRefused(String key, byte[] content, String reason) throws IOException {
        Files.write(dir.resolve(key), content);
        assertThatThrownBy(this::verify).isInstanceOf(BadBackupException.class).hasMessageContainingAll(key, reason);
    }

    private void verify() throws IOException {
        BackupManifest manifest = backups.manifest(null);
        backups.verify(manifest, manifest.getPartitionsList(), new Transfer(-1, line -> {}));
    }

    private void write(String id, String state) throws IOException {
        BackupManifest.Builder manifest =
                BackupManifest.newBuilder().setId(id).setStartedMs(1).setFinishedMs(2);
        manifest.getClusterBuilder().setId("cluster-a").setFeatureLevel(3);
        manifest.addTopicsBuilder().setUid(7).setName("orders").setPartitions(2);
        manifest.addPartitionsBuilder()
                .setPoint(POINT)
                .addState(put(FORMAT.state(ByteString.copyFromUtf8(state))))
                .addLog(put(LOG));
        store.put("backups/" + id, ManifestFormat.encode(manifest.build()));
    }

    private BackupChunk put(ChunkFormat.Encoded encoded) throws IOException {
        store.put(FORMAT.key(encoded.chunk()), encoded.content().array());
        return encoded.chunk();
    }

    private static BackupEntry entry(long index, long term, int kind, String payload) {
        return new BackupEntry(index, term, kind, UTF_8.encode(payload));
    }
}
