package io.raftmq.client.cli.backup;

import io.raftmq.client.admin.BackupCalls;
import io.raftmq.client.objectstore.BadBackupException;
import io.raftmq.client.objectstore.DirectoryStore;
import io.raftmq.client.objectstore.FileSystemSize;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.wire.proto.AlterUserRequest;
import io.raftmq.client.wire.proto.BackupGap;
import io.raftmq.client.wire.proto.BackupManifest;
import io.raftmq.client.wire.proto.BackupMetadataResponse;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.BackupTopic;
import io.raftmq.client.wire.proto.NodeReport;
import java.io.IOException;
import java.nio.file.FileStore;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Takes one backup: the partitions, then the metadata. The manifest is written last, and names the partitions that could not be read. */
public final class BackupRun {
    private static final String TIER_MARKERS = "marker/";

    /** @param writtenBytes of the chunks that were not taken over from an earlier backup */
    public record Result(BackupManifest manifest, long writtenBytes) {}

    private final BackupCalls cluster;
    private final ObjectStore store;
    private final Transfer transfer;
    private final Consumer<String> warn;

    public BackupRun(BackupCalls cluster, ObjectStore store, Transfer transfer, Consumer<String> warn) {
        this.cluster = cluster;
        this.store = store;
        this.transfer = transfer;
        this.warn = warn;
    }

    /** @param full whether to copy everything, and reuse no chunk */
    public Result run(boolean full, boolean skipUsers) throws IOException {
        Instant started = Instant.now();
        BackupMetadataResponse before = cluster.metadata();
        String clusterId = before.getCluster().getId();
        users(before, skipUsers); // a missing permission shows now, and not after hours
        try (StoreLock lock = StoreLock.acquire(store, StoreLock.CREATE, Clock.systemUTC())) {
            if (before.getTopicsList().stream().anyMatch(BackupTopic::getWasTiered)
                    && !store.list(TIER_MARKERS).isEmpty()) {
                warn.accept(store
                        + " is also a tier.store: losing it would lose both the archived messages and their backup");
            }
            String id = ManifestFormat.newId(started, new Backups(store).ids());
            Map<PartitionId, BackupPartition> newest = earlier(clusterId);
            Map<PartitionId, BackupPartition> earlier = full ? Map.of() : newest;
            try (Unfinished unfinished = new Unfinished(store, clusterId, full, warn)) {
                Map<PartitionId, BackupPartition> bases = new HashMap<>(earlier);
                bases.putAll(unfinished.partitions());
                PartitionBackup copier =
                        new PartitionBackup(cluster, store, lock, transfer, clusterId, room(bases), unfinished);
                ClusterCopy copy = new ClusterCopy(cluster, copier, transfer, bases);

                copy.run();
                for (BackupGap gap : copy.gaps.values()) {
                    BackupPartition older = gap.getPartial() ? null : earlier.get(PartitionId.of(gap));
                    if (older != null && copier.isStored(older)) {
                        copy.partitions.add(older);
                    }
                }
                BackupManifest manifest = manifest(id, started, copy, skipUsers);
                byte[] content = ManifestFormat.encode(manifest);
                lock.check();
                store.put(ManifestFormat.PREFIX + manifest.getId(), content);
                unfinished.clear();
                return new Result(manifest, copier.writtenBytes());
            }
        }
    }

    private BackupManifest manifest(String id, Instant started, ClusterCopy copy, boolean skipUsers)
            throws IOException {
        // Read last, so that it has every producer id, group version and owner epoch that a partition has.
        BackupMetadataResponse after = cluster.metadata();
        List<BackupTopic> topics = new ArrayList<>();
        for (BackupTopic topic : after.getTopicsList()) {
            topics.add(copy.withGapsIfUnopened(topic));
        }
        Set<Long> uids = topics.stream().map(BackupTopic::getUid).collect(Collectors.toSet());
        return BackupManifest.newBuilder()
                .setId(id)
                .setStartedMs(started.toEpochMilli())
                .setFinishedMs(System.currentTimeMillis())
                .setCluster(after.getCluster())
                .addAllTopics(topics)
                .addAllItems(after.getItemsList())
                .addAllUsers(users(after, skipUsers))
                .addAllPartitions(copy.partitions.stream()
                        .filter(each -> uids.contains(each.getPoint().getTopicUid()))
                        .toList())
                .addAllGaps(copy.gaps.values().stream()
                        .filter(gap -> uids.contains(gap.getTopicUid()))
                        .toList())
                .setGroupTopicsLast(true)
                .setDuringRestore(topics.stream().anyMatch(BackupTopic::getRestoring))
                .build();
    }

    /** Refuses a directory that cannot even hold the messages beyond those that it has. */
    private StoreRoom room(Map<PartitionId, BackupPartition> bases) throws IOException {
        if (!(store instanceof DirectoryStore directory)) {
            return StoreRoom.UNLIMITED;
        }
        FileStore disk = directory.fileSystem();
        List<NodeReport> nodes = cluster.reports();
        StoreRoom room = StoreRoom.of(
                store.toString(),
                FileSystemSize.of(disk).totalBytes(),
                () -> FileSystemSize.of(disk).usableBytes(),
                nodes,
                cluster::trimPercent,
                cluster.timeout());
        Map<PartitionId, Long> needed = new HashMap<>();
        nodes.forEach(node -> node.getPartitionsList()
                .forEach(led -> needed.put(new PartitionId(led.getTopicUid(), led.getPartition()), led.getBytes())));
        bases.forEach((id, base) ->
                needed.computeIfPresent(id, (same, bytes) -> Math.max(0, bytes - Backups.bytes(List.of(base)))));
        room.require(needed.values().stream().mapToLong(Long::longValue).sum());
        return room;
    }

    private List<AlterUserRequest> users(BackupMetadataResponse metadata, boolean skip) {
        return skip || metadata.getCluster().getUsers() == 0 ? List.of() : cluster.users();
    }

    /** The partitions of the newest backup that can be read. */
    private Map<PartitionId, BackupPartition> earlier(String clusterId) throws IOException {
        Backups backups = new Backups(store);
        List<String> ids = backups.ids();
        for (int i = ids.size() - 1; i >= 0; i--) {
            BackupManifest manifest;
            try {
                manifest = backups.manifest(ids.get(i));
            } catch (BadBackupException e) {
                warn.accept(e.getMessage() + "; none of its chunks is reused");
                continue;
            }
            if (!manifest.getCluster().getId().equals(clusterId)) {
                throw new IOException(store + " holds backups of cluster "
                        + manifest.getCluster().getId() + ", and this is cluster " + clusterId
                        + ": use another directory or prefix");
            }
            return PartitionId.index(manifest.getPartitionsList());
        }
        return Map.of();
    }
}
