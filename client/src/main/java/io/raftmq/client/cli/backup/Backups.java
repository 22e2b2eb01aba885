package io.raftmq.client.cli.backup;

import io.raftmq.client.objectstore.BadBackupException;
import io.raftmq.client.objectstore.ChunkFormat;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.wire.proto.BackupChunk;
import io.raftmq.client.wire.proto.BackupManifest;
import io.raftmq.client.wire.proto.BackupPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The backups in one store: reads them, and checks everything that it returns. */
public final class Backups {
    private final ObjectStore store;

    private @Nullable StoreLock lock;

    interface Reading {
        void run() throws IOException;
    }

    public Backups(ObjectStore store) {
        this.store = store;
    }

    /** Keeps a prune from beginning meanwhile, and refuses while one runs. */
    void whileLocked(Consumer<String> warn, Reading reading) throws IOException {
        try (StoreLock held = StoreLock.acquireIfWritable(store, Clock.systemUTC(), warn)) {
            lock = held;
            reading.run();
        } finally {
            lock = null;
        }
    }

    /** A reader goes on without its lock, since it checks every chunk. */
    void renewLock() {
        try {
            if (lock != null) {
                lock.renew();
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(Backups.class).warn("the store's lock was not renewed: {}", e.getMessage());
        }
    }

    /** Oldest first. */
    public List<String> ids() throws IOException {
        return store.list(ManifestFormat.PREFIX).keySet().stream()
                .map(key -> key.substring(ManifestFormat.PREFIX.length()))
                .filter(ManifestFormat.ID.asMatchPredicate())
                .toList();
    }

    /** @param id null for the newest backup */
    public BackupManifest manifest(@Nullable String id) throws IOException {
        if (id == null) {
            List<String> ids = ids();
            if (ids.isEmpty()) {
                throw new IOException("there is no backup in " + store);
            }
            return manifest(ids.get(ids.size() - 1));
        }
        byte[] content = ManifestFormat.ID.matcher(id).matches()
                ? store.get(ManifestFormat.PREFIX + id, ManifestFormat.MAX_BYTES)
                : null;
        if (content == null) {
            throw new IOException("there is no backup " + id + " in " + store + "; see raftmq backup list");
        }
        return ManifestFormat.decode(id, content);
    }

    /** Reads and checks every chunk of these partitions. */
    public void verify(BackupManifest manifest, List<BackupPartition> partitions, Transfer transfer)
            throws IOException {
        transfer.begin("verifying", partitions.size());
        for (BackupPartition partition : partitions) {
            for (BackupChunk chunk : chunks(partition)) {
                read(manifest, partition, chunk);
                transfer.moved(chunk.getSize());
            }
            transfer.partitionDone();
        }
    }

    /** The bytes of all chunks of these partitions, those shared with other backups included. */
    public static long bytes(List<BackupPartition> partitions) {
        return partitions.stream()
                .flatMap(partition -> chunks(partition).stream())
                .mapToLong(BackupChunk::getSize)
                .sum();
    }

    static List<BackupChunk> chunks(BackupPartition partition) {
        return Stream.of(partition.getStateList(), partition.getLogList(), partition.getArchiveList())
                .flatMap(List::stream)
                .toList();
    }

    /** A chunk's part of the snapshot stream, or those of its entries that the partition needs. An archived chunk is returned whole. */
    ByteBuffer read(BackupManifest manifest, BackupPartition partition, BackupChunk chunk) throws IOException {
        renewLock();
        ChunkFormat format = new ChunkFormat(manifest.getCluster().getId(), partition.getPoint());
        String key = format.key(chunk);
        byte[] content = store.get(key, chunk.getSize() + 1);
        return chunk.getOriginCluster().isEmpty()
                ? format.body(chunk, content, partition.getPoint().getFirstIndex())
                : archived(key, chunk, content);
    }

    /** Its header may name an earlier cluster or topic, so only the hash is checked. */
    private static ByteBuffer archived(String key, BackupChunk chunk, byte @Nullable [] content)
            throws BadBackupException {
        if (content == null || !matches(chunk, content)) {
            throw new BadBackupException(
                    "chunk " + key,
                    (content == null
                                    ? "is missing"
                                    : "is truncated or damaged: its SHA-256 is not the one in the manifest")
                            + ". Later backups may reuse this chunk: take a new one with raftmq backup create --full");
        }
        return ByteBuffer.wrap(content);
    }

    static boolean matches(BackupChunk chunk, byte[] content) {
        return ChunkFormat.matches(content, chunk.getSha256().toByteArray());
    }
}
