package io.raftmq.client.cli.backup;

import io.raftmq.client.objectstore.BadBackupException;
import io.raftmq.client.objectstore.ChunkFormat;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.wire.proto.BackupGap;
import io.raftmq.client.wire.proto.BackupManifest;
import io.raftmq.client.wire.proto.BackupPartition;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Deletes old backups, and the chunks that no other backup needs. */
public final class Prune {
    /** @param chunks how many become unused, those of failed backups included */
    public record Plan(List<String> backups, List<String> kept, int chunks, long bytes) {}

    private final ObjectStore store;
    private final Backups backups;
    private final Clock clock;

    public Prune(ObjectStore store, Clock clock) {
        this.store = store;
        this.backups = new Backups(store);
        this.clock = clock;
    }

    public Plan plan(int keep) throws IOException {
        if (keep < 1) {
            throw new IllegalArgumentException("--keep must be at least 1");
        }
        List<String> ids = backups.ids();
        int first = Math.max(0, ids.size() - keep);
        List<String> kept = new ArrayList<>();
        // Beyond that number stay the newest complete backup, and any with the last copy, or last whole copy, of a
        // partition.
        Set<PartitionId> lacking = new HashSet<>();
        Set<PartitionId> lackingWhole = new HashSet<>();
        boolean complete = false;
        for (int i = ids.size() - 1; i >= 0 && (i >= first || !complete); i--) {
            BackupManifest manifest = backups.manifest(ids.get(i));
            if (kept.isEmpty()) {
                if (manifest.getDuringRestore() && first > 0) {
                    throw new IOException(
                            "the newest backup lacks a topic that was being restored, perhaps from an older one:"
                                    + " finish that restore or delete its topic, and take a backup before pruning");
                }
                manifest.getGapsList().forEach(gap -> lacking.add(PartitionId.of(gap)));
                lackingWhole.addAll(lacking);
            }
            Set<PartitionId> copies = new HashSet<>(
                    PartitionId.index(manifest.getPartitionsList()).keySet());
            boolean hasLastCopy = lacking.removeAll(copies);
            manifest.getGapsList().stream()
                    .filter(BackupGap::getPartial)
                    .forEach(gap -> copies.remove(PartitionId.of(gap)));
            hasLastCopy |= lackingWhole.removeAll(copies);
            complete |= manifest.getGapsCount() == 0;
            if (i >= first || complete || hasLastCopy) {
                kept.add(0, ids.get(i));
            }
        }
        return summary(ids.stream().filter(id -> !kept.contains(id)).toList(), kept, unused(kept));
    }

    /** Deletes the plan's backups. The chunks are chosen again, since a backup may have finished in the meantime. */
    public Plan run(Plan plan) throws IOException {
        try (StoreLock lock = StoreLock.acquire(store, StoreLock.PRUNE, clock)) {
            List<String> kept = backups.ids().stream()
                    .filter(id -> !plan.backups().contains(id))
                    .toList();
            Map<String, Long> unused = unused(kept);
            // Manifests first, so that an interrupted prune leaves no backup without its chunks.
            for (String id : plan.backups()) {
                lock.delete(ManifestFormat.PREFIX + id);
            }
            for (String key : unused.keySet()) {
                lock.delete(key);
            }
            return summary(plan.backups(), kept, unused);
        }
    }

    /**
     * Fails if a kept manifest cannot be read, since its chunks are unknown then; and if the newest backup lacks a chunk,
     * since an older one may be the last that is complete.
     */
    private Map<String, Long> unused(List<String> kept) throws IOException {
        Map<String, Long> unused = store.list(ChunkFormat.PREFIX);
        unused.keySet().removeIf(ChunkFormat.KEY.asMatchPredicate().negate());
        Set<String> stored = Set.copyOf(unused.keySet());
        for (String id : kept) {
            boolean newest = id.equals(kept.get(kept.size() - 1));
            BackupManifest manifest = backups.manifest(id);
            for (BackupPartition partition : manifest.getPartitionsList()) {
                ChunkFormat format = new ChunkFormat(manifest.getCluster().getId(), partition.getPoint());
                for (var chunk : Backups.chunks(partition)) {
                    String key = format.key(chunk);
                    if (newest && !stored.contains(key)) {
                        throw new BadBackupException(
                                key, "of the newest backup is missing; run backup create --full before pruning");
                    }
                    unused.remove(key);
                }
            }
        }
        return unused;
    }

    private static Plan summary(List<String> deleted, List<String> kept, Map<String, Long> unused) {
        return new Plan(
                deleted,
                kept,
                unused.size(),
                unused.values().stream().mapToLong(Long::longValue).sum());
    }
}
