package io.raftmq.client.cli.backup;

import com.google.protobuf.ByteString;
import io.raftmq.client.admin.BackupCalls;
import io.raftmq.client.wire.proto.AlterUserRequest;
import io.raftmq.client.wire.proto.BackupCluster;
import io.raftmq.client.wire.proto.BackupItem;
import io.raftmq.client.wire.proto.BackupManifest;
import io.raftmq.client.wire.proto.BackupMetadataResponse;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.BackupTopic;
import io.raftmq.client.wire.proto.CreateTopicRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a restore would do. Making it changes nothing, and refuses a backup that does not fit the cluster.
 *
 * @param whole whether groups, quotas and the cluster's settings are restored too
 * @param existingUsers users of the backup that the cluster has already; they stay as they are
 */
public record RestorePlan(
        BackupManifest manifest,
        boolean whole,
        List<Target> topics,
        List<AlterUserRequest> users,
        List<String> existingUsers) {

    /**
     * One topic.
     *
     * @param create its {@code creation} is derived from the backup, so a second run recognizes the topic
     * @param partitions those that are not empty
     */
    public record Target(BackupTopic source, CreateTopicRequest create, List<BackupPartition> partitions) {}

    /**
     * What the operator asked for.
     *
     * @param topic null for the whole backup
     * @param as null for the topic's own name
     * @param replicas null for each topic's own number, or the number of nodes if that is less
     */
    public record Options(
            @Nullable String topic,
            @Nullable String as,
            @Nullable Integer replicas,
            @Nullable Duration retention,
            boolean skipUsers) {}

    public static RestorePlan of(BackupManifest manifest, BackupCalls cluster, Options options) throws IOException {
        BackupMetadataResponse target = cluster.metadata();
        boolean whole = options.topic() == null;
        checkCluster(manifest, target.getCluster(), whole);
        int nodes = (int) cluster.nodes().stream()
                .filter(node -> node.getAlive() && !node.getDraining())
                .count();
        Integer replicas = options.replicas();
        if (replicas != null && (replicas < 1 || replicas > nodes)) {
            throw new IllegalArgumentException("--replicas must be from 1 to " + nodes + ", the number of live nodes");
        }
        Map<Long, List<BackupPartition>> partitions = manifest.getPartitionsList().stream()
                .collect(Collectors.groupingBy(partition -> partition.getPoint().getTopicUid()));
        List<Target> topics = manifest.getTopicsList().stream()
                .filter(topic -> whole || topic.getName().equals(options.topic()))
                .map(topic -> new Target(
                        topic,
                        create(manifest, topic, options, nodes),
                        partitions.getOrDefault(topic.getUid(), List.of())))
                .toList();
        if (!whole && topics.isEmpty()) {
            throw new IOException("backup " + manifest.getId() + " has no topic " + options.topic()
                    + ": name an earlier one with --id");
        }
        checkNames(manifest, topics, target, whole);
        List<AlterUserRequest> users = whole && !options.skipUsers() ? manifest.getUsersList() : List.of();
        Set<String> existing = users.isEmpty()
                ? Set.of()
                : cluster.users().stream().map(AlterUserRequest::getName).collect(Collectors.toSet());
        return new RestorePlan(
                manifest,
                whole,
                topics,
                users.stream()
                        .filter(user -> !existing.contains(user.getName()))
                        .toList(),
                users.stream()
                        .map(AlterUserRequest::getName)
                        .filter(existing::contains)
                        .toList());
    }

    public List<BackupPartition> partitions() {
        return topics.stream().flatMap(topic -> topic.partitions().stream()).toList();
    }

    private static void checkCluster(BackupManifest manifest, BackupCluster target, boolean whole) throws IOException {
        BackupCluster source = manifest.getCluster();
        String backup = "backup " + manifest.getId();
        if (source.getFeatureLevel() > target.getFeatureLevel()) {
            throw new IOException(backup + " needs feature level " + source.getFeatureLevel()
                    + ", and the cluster is at " + target.getFeatureLevel() + ": upgrade the cluster first");
        } else if (whole && source.getId().equals(target.getId())) {
            throw new IOException(
                    backup + " is of this cluster: restore it to a new cluster, or restore one topic with --topic");
        } else if (!whole && !source.getId().equals(target.getId())) {
            // The topic's state refers to that cluster's producer ids, group versions and owner epochs.
            throw new IOException(backup + " is of cluster " + source.getId() + ", and this is cluster "
                    + target.getId() + ": a single topic can only be restored to its own cluster");
        }
    }

    private static void checkNames(
            BackupManifest manifest, List<Target> topics, BackupMetadataResponse target, boolean whole)
            throws IOException {
        Map<String, ByteString> wanted = topics.stream()
                .map(Target::create)
                .collect(Collectors.toMap(CreateTopicRequest::getName, CreateTopicRequest::getCreation));
        for (BackupTopic existing : target.getTopicsList()) {
            ByteString creation = wanted.get(existing.getName());
            if (whole && !existing.getCreation().equals(creation)) {
                throw new IOException("the cluster is not empty: it has topic " + existing.getName()
                        + ". Restore to a new cluster, and start applications afterwards");
            } else if (creation != null && !existing.getCreation().equals(creation)) {
                throw new IOException("topic " + existing.getName() + " exists: choose another name with --as");
            }
        }
        // With topics or without groups, what is there may be from an earlier run.
        if (whole && target.getTopicsCount() == 0 && manifest.getTopicsCount() > 0) {
            for (BackupItem item : target.getItemsList()) {
                if (item.getKind().equals("group")) {
                    throw new IOException("the cluster is not empty: it has group " + item.getName()
                            + ". Stop its consumers and delete it");
                }
            }
        }
    }

    private static CreateTopicRequest create(BackupManifest manifest, BackupTopic topic, Options options, int nodes) {
        var settings = topic.getSettings().toBuilder();
        settings.setReplicationFactor(
                Objects.requireNonNullElse(options.replicas(), Math.min(settings.getReplicationFactor(), nodes)));
        Duration retention = options.retention();
        if (retention != null) {
            settings.setRetentionMs(retention.isNegative() ? -1 : Math.max(1, retention.toMillis()));
        }
        return CreateTopicRequest.newBuilder()
                .setName(Objects.requireNonNullElse(options.as(), topic.getName()))
                .setPartitions(topic.getPartitions())
                .setSettings(settings)
                .setCreation(ByteString.copyFrom(Sha256.shortOf(manifest.getId() + "/" + topic.getUid())))
                .build();
    }
}
