package io.raftmq.client.cli.backup;

import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.objectstore.BadBackupException;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.admin.BackupCalls;
import io.raftmq.client.wire.proto.AlterUserRequest;
import io.raftmq.client.wire.proto.BackupManifest;
import io.raftmq.client.wire.proto.BackupMetadataResponse;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.BackupTopic;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Takes one backup: the partitions one after the other, then the metadata. The manifest is written last. */
public final class BackupRun {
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
            Map<List<Long>, BackupPartition> earlier = earlier(clusterId);
            PartitionBackup copier = new PartitionBackup(cluster, store, lock, transfer, clusterId);
            List<BackupPartition> partitions = new ArrayList<>();
            List<BackupTopic> topics = openTopics(before);
            transfer.begin(
                    "backing up",
                    topics.stream().mapToInt(BackupTopic::getPartitions).sum());
            for (BackupTopic topic : topics) {
                for (int number = 0; number < topic.getPartitions(); number++) {
                    BackupPartition base = full ? null : earlier.get(List.of(topic.getUid(), (long) number));
                    copy(copier, topic, number, base).ifPresent(partitions::add);
                    transfer.partitionDone();
                }
            }
            // Read last, so that it has every producer id, group version and owner epoch that a partition has.
            BackupMetadataResponse after = cluster.metadata();
            Set<Long> existing =
                    after.getTopicsList().stream().map(BackupTopic::getUid).collect(Collectors.toSet());
            Set<Long> unopened = before.getTopicsList().stream()
                    .filter(BackupTopic::getRestoring)
                    .map(BackupTopic::getUid)
                    .collect(Collectors.toSet());
            partitions.removeIf(
                    partition -> !existing.contains(partition.getPoint().getTopicUid()));
            BackupManifest manifest = BackupManifest.newBuilder()
                    .setId(ManifestFormat.newId(started))
                    .setStartedMs(started.toEpochMilli())
                    .setFinishedMs(System.currentTimeMillis())
                    .setCluster(after.getCluster())
                    .addAllTopics(openTopics(after).stream()
                            .filter(topic -> !unopened.contains(topic.getUid()))
                            .toList())
                    .addAllItems(after.getItemsList())
                    .addAllUsers(users(after, skipUsers))
                    .addAllPartitions(partitions)
                    .build();
            byte[] content = ManifestFormat.encode(manifest);
            lock.check();
            store.put(ManifestFormat.PREFIX + manifest.getId(), content);
            return new Result(manifest, copier.writtenBytes());
        }
    }

    private Optional<BackupPartition> copy(
            PartitionBackup copier, BackupTopic topic, int number, @Nullable BackupPartition base) throws IOException {
        try {
            return copier.copy(topic, number, base);
        } catch (RaftMqException e) {
            if (e.code() == FailureCode.UNKNOWN_TOPIC
                    && cluster.metadata().getTopicsList().stream().noneMatch(now -> now.getUid() == topic.getUid())) {
                return Optional.empty();
            }
            throw new RaftMqException(
                    e.code(),
                    e.retryable(),
                    false,
                    "partition " + number + " of topic " + topic.getName() + " was not backed up: " + e.getMessage());
        }
    }

    private List<AlterUserRequest> users(BackupMetadataResponse metadata, boolean skip) {
        return skip || metadata.getCluster().getUsers() == 0 ? List.of() : cluster.users();
    }

    private static List<BackupTopic> openTopics(BackupMetadataResponse metadata) {
        return metadata.getTopicsList().stream()
                .filter(topic -> !topic.getRestoring())
                .toList();
    }

    /** The partitions of the newest backup that can be read, by topic uid and number. */
    private Map<List<Long>, BackupPartition> earlier(String clusterId) throws IOException {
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
            return manifest.getPartitionsList().stream()
                    .collect(Collectors.toMap(
                            each -> List.of(each.getPoint().getTopicUid(), (long)
                                    each.getPoint().getPartition()),
                            each -> each));
        }
        return Map.of();
    }
}
