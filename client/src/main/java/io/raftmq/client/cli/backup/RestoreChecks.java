package io.raftmq.client.cli.backup;

import com.google.protobuf.ByteString;
import io.raftmq.client.wire.proto.BackupCluster;
import io.raftmq.client.wire.proto.BackupItem;
import io.raftmq.client.wire.proto.BackupManifest;
import io.raftmq.client.wire.proto.BackupMetadataResponse;
import io.raftmq.client.wire.proto.BackupTopic;
import io.raftmq.client.wire.proto.CreateTopicRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Refuses a backup that does not belong in a cluster. */
final class RestoreChecks {
    /** Lower uids were counted from 1 in every cluster. */
    private static final long FIRST_RANDOM_UID = 1L << 30;

    private RestoreChecks() {}

    static void checkCluster(BackupManifest manifest, BackupMetadataResponse cluster, boolean whole)
            throws IOException {
        BackupCluster target = cluster.getCluster();
        BackupCluster source = manifest.getCluster();
        String backup = "backup " + manifest.getId();
        if (source.getFeatureLevel() > target.getFeatureLevel()) {
            throw new IOException(backup + " needs feature level " + source.getFeatureLevel()
                    + ", and the cluster is at " + target.getFeatureLevel() + ": upgrade the cluster first");
        } else if (whole && source.getId().equals(target.getId())) {
            throw new IOException(
                    backup + " is of this cluster: restore it to a new cluster, or restore one topic with --topic");
        } else if (!whole && !source.getId().equals(target.getId()) && !descends(cluster, manifest)) {
            // The topic's state refers to that cluster's producer ids, group versions and owner epochs.
            throw new IOException(
                    backup + " is of cluster " + source.getId() + ", and this is cluster " + target.getId()
                            + ": a single topic can only be restored to its own cluster, or to one recovered from it");
        }
    }

    static void checkNames(
            BackupManifest manifest, List<RestorePlan.Target> topics, BackupMetadataResponse target, boolean whole)
            throws IOException {
        Map<String, ByteString> wanted = topics.stream()
                .map(RestorePlan.Target::create)
                .collect(Collectors.toMap(CreateTopicRequest::getName, CreateTopicRequest::getCreation));
        for (BackupTopic existing : target.getTopicsList()) {
            ByteString creation = wanted.get(existing.getName());
            if (whole && !existing.getCreation().equals(creation)) {
                throw new IOException("the cluster is not empty: it has topic " + existing.getName()
                        + ". Restore to a new cluster, and start applications afterwards");
            } else if (creation != null && !existing.getCreation().equals(creation)) {
                throw new IOException("topic " + existing.getName()
                        + " exists: choose another name with --as, or name its lost partitions with --partition");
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

    /** Whether recoveries have made this cluster out of the backup's. One below feature level 4 left only the topics as evidence. */
    private static boolean descends(BackupMetadataResponse cluster, BackupManifest manifest) {
        BackupCluster target = cluster.getCluster();
        BackupCluster source = manifest.getCluster();
        Set<List<Object>> saved = manifest.getTopicsList().stream()
                .filter(topic -> !topic.getCreation().isEmpty() || topic.getUid() >= FIRST_RANDOM_UID)
                .map(RestoreChecks::identity)
                .collect(Collectors.toSet());
        return (target.getFormerIdsList().contains(source.getId())
                        || cluster.getTopicsList().stream()
                                .map(RestoreChecks::identity)
                                .anyMatch(saved::contains))
                && target.getNextProducerId() > source.getNextProducerId()
                && target.getSubscriptionVersion() > source.getSubscriptionVersion();
    }

    private static List<Object> identity(BackupTopic topic) {
        return List.of(topic.getUid(), topic.getName(), topic.getCreation());
    }
}
