package io.raftmq.client.cli.backup;

import io.raftmq.client.objectstore.BadBackupException;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.wire.proto.BackupCluster;
import io.raftmq.client.wire.proto.BackupManifest;
import io.raftmq.client.wire.proto.BackupPartition;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The chunks that a backup has written so far, kept in the store so that the next run continues with them. A full backup continues
 * only another full one. This is a hint: a chunk is reused only if the store still has it and the leader's log agrees.
 */
final class Unfinished implements AutoCloseable {
    private static final String FULL = "unfinished/full";
    private static final String INCREMENTAL = "unfinished/incremental";

    /** Keeps the cost of saving below a hundredth of the chunks' bytes. */
    private static final int CHUNK_BYTES_PER_BYTE = 100;

    private final ObjectStore store;
    private final String clusterId;
    private final boolean full;
    private final Map<PartitionId, BackupPartition> partitions = new LinkedHashMap<>();
    private long savedSize;
    private long unsavedBytes;

    Unfinished(ObjectStore store, String clusterId, boolean full, Consumer<String> warn) throws IOException {
        this.store = store;
        this.clusterId = clusterId;
        this.full = full;
        for (String key : full ? List.of(FULL) : List.of(FULL, INCREMENTAL)) {
            byte[] content = store.get(key, ManifestFormat.MAX_BYTES);
            try {
                BackupManifest saved =
                        content == null ? BackupManifest.getDefaultInstance() : ManifestFormat.parse(key, content);
                if (saved.getCluster().getId().equals(clusterId)) {
                    partitions.putAll(PartitionId.index(saved.getPartitionsList()));
                }
            } catch (BadBackupException e) {
                warn.accept(e.getMessage() + "; that backup is not continued");
            }
        }
    }

    Map<PartitionId, BackupPartition> partitions() {
        return Map.copyOf(partitions);
    }

    /** Notes a partition whose last chunk, of so many bytes, has just been stored. */
    void advanced(BackupPartition partition, int bytes) throws IOException {
        partitions.put(PartitionId.of(partition), partition);
        unsavedBytes += bytes;
        if (unsavedBytes >= savedSize * CHUNK_BYTES_PER_BYTE) {
            save();
        }
    }

    /** Saves what a failed backup has written. */
    @Override
    public void close() throws IOException {
        save();
    }

    private void save() throws IOException {
        if (unsavedBytes > 0) {
            byte[] content = ManifestFormat.encode(BackupManifest.newBuilder()
                    .setCluster(BackupCluster.newBuilder().setId(clusterId))
                    .addAllPartitions(partitions.values())
                    .build());
            store.put(full ? FULL : INCREMENTAL, content);
            savedSize = content.length;
            unsavedBytes = 0;
        }
    }

    void clear() throws IOException {
        unsavedBytes = 0;
        store.delete(INCREMENTAL);
        store.delete(FULL);
    }
}
