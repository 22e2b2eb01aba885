package io.raftmq.meta.state;

import io.raftmq.client.wire.proto.BackupCluster;
import io.raftmq.meta.model.ClusterOrigin;
import io.raftmq.meta.model.ClusterSettings;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Release;
import io.raftmq.meta.model.SettingOverride;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.ClusterValues;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.record.OverrideValues;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps a cluster's defaults through upgrades, recoveries and restores. */
public final class DefaultsRules {
    private DefaultsRules() {}

    /** Returns the records, followed by the cluster's origin if it could no longer be inferred after them. */
    public static List<MetaRecord> keepingOrigin(MetadataImage image, List<MetaRecord> records) {
        List<MetaRecord> levelChanges = records.stream()
                .filter(each -> each.hasFeatureLevelRaised() || each.hasNodeRegistered() || each.hasNodeRemoved())
                .toList();
        if (levelChanges.isEmpty() || isForming(image)) {
            return records;
        }
        List<MetaRecord> all = new ArrayList<>(records);
        all.addAll(origin(Changes.preview(image, levelChanges), ClusterOrigin.of(image)));
        return all;
    }

    /** A backup from before 0.4.0 shows its release only by its feature level. */
    static List<MetaRecord> restoreOrigin(MetadataImage image, BackupCluster backup) {
        return origin(
                image,
                Release.of(backup.getDefaultsRelease()).orElseGet(() -> Release.ofLevel(backup.getFeatureLevel())));
    }

    /** The default dead letter retention only grows, so that a node with a shorter setting deletes nothing. */
    public static List<MetaRecord> keepDeadLettersFor(MetadataImage image, long retentionMs) {
        ClusterSettings longer = image.settings().keepingDeadLettersFor(retentionMs);
        return image.featureLevel() < FeatureLevel.GROUP_DEFAULTS || longer.equals(image.settings())
                ? List.of()
                : List.of(MetaRecord.newBuilder()
                        .setSettingsChanged(ClusterValues.of(longer))
                        .build());
    }

    /** Nodes of 0.4.0 and later would apply other defaults than the rest if they were given a release that they do not know. */
    static void checkKnownToAllNodes(@Nullable Release chosen, MetadataImage image) {
        if (chosen != null && chosen.featureLevel() > FeatureLevel.GROUP_DEFAULTS) {
            Bounds.level("choosing the defaults of " + chosen.version(), chosen.featureLevel(), image);
        }
    }

    private static List<MetaRecord> origin(MetadataImage image, Release origin) {
        if (ClusterOrigin.of(image) == origin || image.featureLevel() < FeatureLevel.LIVE_CHANGES) {
            return List.of();
        }
        SettingOverride override = new SettingOverride(SettingOverride.ALL_NODES, ClusterOrigin.KEY, origin.version());
        return List.of(MetaRecord.newBuilder()
                .setOverrideChanged(OverrideValues.of(override))
                .build());
    }

    private static boolean isForming(MetadataImage image) {
        return !image.nodes().values().stream().allMatch(Node::registered);
    }
}
