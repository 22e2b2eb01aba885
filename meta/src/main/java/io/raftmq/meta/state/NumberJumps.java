package io.raftmq.meta.state;

import io.raftmq.meta.model.Assignment;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.proto.NumbersSkipped;
import io.raftmq.meta.record.GroupValues;

/**
 * For metadata that continues from an earlier point of its history, after a recovery or a restore: skips the numbers that the
 * lost part of the history may have given out. Clients and partitions may still hold those.
 */
public final class NumberJumps {
    /** Small, because RocketMQ's offset message ids hold only the low bits of a uid, and the rest is searched for. */
    static final long TOPIC_UIDS = 50_000;

    static final long PRODUCER_IDS = 1L << 36;

    /** Small, because an owner's epoch holds the version in its upper 32 bits. */
    static final long SUBSCRIPTION_VERSIONS = 4_096;

    private NumberJumps() {}

    /** The record that moves the counters of {@code image}; it needs {@link FeatureLevel#RECOVERY}. */
    public static MetaRecord record(MetadataImage image) {
        long version = image.cluster().subscriptionFloor();
        for (ConsumerGroup group : image.groups().values()) {
            version = Math.max(version, group.version());
        }
        return MetaRecord.newBuilder()
                .setNumbersSkipped(NumbersSkipped.newBuilder()
                        .setNextTopicUid(FirstIds.nextTopicUid(image) + TOPIC_UIDS)
                        .setNextProducerId(FirstIds.nextProducerId(image) + PRODUCER_IDS)
                        .setSubscriptionVersion(version + SUBSCRIPTION_VERSIONS))
                .build();
    }

    static void replay(NumbersSkipped record, ImageDraft draft) {
        long version = record.getSubscriptionVersion();
        draft.cluster(cluster -> cluster.withNextTopicUid(record.getNextTopicUid())
                .withNextProducerId(record.getNextProducerId())
                .withSubscriptionFloor(version));
        for (ConsumerGroup group : draft.image().groups().values()) {
            draft.groups()
                    .put(
                            group.name(),
                            GroupValues.from(GroupValues.of(group).toBuilder()
                                    .setVersion(version)
                                    .build()));
            if (group.isAssigned()) {
                draft.assignments().put(group.name(), Assignment.none(version));
            }
        }
    }
}
