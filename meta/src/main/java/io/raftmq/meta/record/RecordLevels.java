package io.raftmq.meta.record;

import io.raftmq.meta.proto.MetaRecord;

/** The feature level from which each kind of metadata record may be written. A kind without a level does not compile. */
public final class RecordLevels {
    private RecordLevels() {}

    public static int of(MetaRecord.KindCase kind) {
        return switch (kind) {
            case CLUSTER_FORMED,
                    FEATURE_LEVEL_RAISED,
                    SETTINGS_CHANGED,
                    META_GROUP_CHANGED,
                    NODE_REGISTERED,
                    NODE_LIVENESS_CHANGED,
                    NODE_DRAINING_CHANGED,
                    NODE_REMOVED,
                    TOPIC_CREATED,
                    TOPIC_CONFIGURED,
                    PARTITIONS_ADDED,
                    TOPIC_DELETED,
                    PARTITION_TARGETED,
                    PARTITION_REPORTED,
                    GROUP_SUBSCRIBED,
                    GROUP_CONFIGURED,
                    GROUP_DELETED,
                    GROUP_ASSIGNED,
                    PRODUCER_IDS_TAKEN,
                    QUOTA_CHANGED,
                    QUOTA_DELETED -> FeatureLevel.FIRST;
            case ARCHIVE_PURGED -> FeatureLevel.TIER;
            case USER_CHANGED, USER_DELETED -> FeatureLevel.USERS;
            case NODE_LIMIT_DECLARED -> FeatureLevel.INTEGRITY;
            case TIER_CLAIMED -> FeatureLevel.STORE_OWNER;
            case TIER_MARKED -> FeatureLevel.TIER;
            case SITES_CHANGED, STANDBYS_TARGETED -> FeatureLevel.SITES;
            case NUMBERS_SKIPPED -> FeatureLevel.RECOVERY;
            case TOPIC_RESTORED -> FeatureLevel.BACKUP;
            case PARTITION_RESTORE_CHANGED -> FeatureLevel.LOSSLESS_RESTORE;
            case OVERRIDE_CHANGED, MOVES_QUEUED -> FeatureLevel.LIVE_CHANGES;
            case KIND_NOT_SET -> throw new IllegalArgumentException("a metadata record without a kind");
        };
    }
}
