package io.raftmq.meta.state;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.BackupCluster;
import io.raftmq.client.wire.proto.BackupItem;
import io.raftmq.client.wire.proto.CreateTopicResponse;
import io.raftmq.client.wire.proto.RestoreItems;
import io.raftmq.client.wire.proto.RestoreMetadataRequest;
import io.raftmq.client.wire.proto.RestoreMetadataResponse;
import io.raftmq.client.wire.proto.RestoreTopic;
import io.raftmq.meta.model.Assignment;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.SettingOverride;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.placement.NodeReports;
import io.raftmq.meta.proto.GroupAssigned;
import io.raftmq.meta.proto.GroupValue;
import io.raftmq.meta.proto.MetaEntry;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.proto.SubscriptionValue;
import io.raftmq.meta.proto.TopicRestored;
import io.raftmq.meta.record.AssignmentValues;
import io.raftmq.meta.record.ClusterValues;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.record.GroupSettingsValues;
import io.raftmq.meta.record.GroupValues;
import io.raftmq.meta.record.OverrideValues;
import io.raftmq.meta.record.QuotaValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Decides the steps of a restore; each is safe to repeat. The original cluster may have gone on after the backup, so every counter
 * resumes beyond the backup's by the distances of {@link NumberJumps}.
 */
final class RestoreRules {
    /** Ids stay exact in JSON. */
    private static final long MAX_ID = 1L << 52;

    private static final RestoreMetadataResponse DONE = RestoreMetadataResponse.getDefaultInstance();

    private RestoreRules() {}

    static Decision restore(RestoreMetadataRequest request, MetadataImage image, LeaderMemory memory, long now) {
        BackupRules.requireLevel(image);
        return switch (request.getStepCase()) {
            case CLUSTER -> cluster(request.getCluster(), image);
            case CREATE -> create(request.getCreate(), image, memory.reports().at(now));
            case ITEMS -> items(request.getItems(), image);
            case OPEN_UID -> open(request.getOpenUid(), image);
            case IN_PLACE ->
                PartitionRestoreRules.step(
                        request.getInPlace(), image, memory.reports().at(now));
            case STEP_NOT_SET -> throw Bounds.invalid("the request names no step of a restore");
        };
    }

    private static Decision cluster(BackupCluster backup, MetadataImage image) {
        Bounds.range("next_producer_id", backup.getNextProducerId(), 0, MAX_ID);
        Bounds.range("next_topic_uid", backup.getNextTopicUid(), 0, MAX_ID);
        Bounds.range("subscription_version", backup.getSubscriptionVersion(), 0, Integer.MAX_VALUE / 2);
        Bounds.range("default_partitions", backup.getDefaultPartitions(), 1, Bounds.MAX_PARTITIONS_PER_TOPIC);
        MetaEntry.Builder records = MetaEntry.newBuilder();
        if (image.topics().isEmpty() && image.groups().isEmpty()) { // otherwise an earlier attempt has done it
            records.addRecordsBuilder()
                    .getNumbersSkippedBuilder()
                    .setNextTopicUid(
                            Math.max(FirstIds.nextTopicUid(image), backup.getNextTopicUid() + NumberJumps.TOPIC_UIDS))
                    .setNextProducerId(Math.max(
                            FirstIds.nextProducerId(image), backup.getNextProducerId() + NumberJumps.PRODUCER_IDS))
                    .setSubscriptionVersion(Math.max(
                            image.cluster().subscriptionFloor(),
                            backup.getSubscriptionVersion() + NumberJumps.SUBSCRIPTION_VERSIONS));
        }
        records.addRecordsBuilder()
                .setSettingsChanged(ClusterValues.of(image.settings()).toBuilder()
                        .setAutoCreateTopics(backup.getAutoCreateTopics())
                        .setDefaultPartitions(backup.getDefaultPartitions()));
        if (backup.getKeepsUnconsumed() && !image.overrides().containsKey(SettingOverride.KEEP_UNCONSUMED.id())) {
            records.addRecordsBuilder().setOverrideChanged(OverrideValues.of(SettingOverride.KEEP_UNCONSUMED));
        }
        if (backup.getSeparatesNamespaces() && !image.overrides().containsKey(SettingOverride.NAMESPACES.id())) {
            records.addRecordsBuilder().setOverrideChanged(OverrideValues.of(SettingOverride.NAMESPACES));
        }
        records.addAllRecords(DefaultsRules.restoreOrigin(image, backup));
        records.addAllRecords(DefaultsRules.keepDeadLettersFor(
                Changes.preview(image, records.getRecordsList()), backup.getDeadLetterRetentionMs()));
        return new Decision(records.build().getRecordsList(), after -> DONE);
    }

    private static Decision create(RestoreTopic request, MetadataImage image, NodeReports reports) {
        Bounds.range(
                "first_partitions",
                request.getFirstPartitions(),
                1,
                request.getTopic().getPartitions());
        if (request.getArchived()) {
            Bounds.level("tiered storage", FeatureLevel.TIER, image);
        }
        Decision ordinary = new TopicRules().create(request.getTopic(), image, reports);
        List<MetaRecord> records = new ArrayList<>();
        for (MetaRecord created : ordinary.records()) {
            MetaRecord.Builder record = created.toBuilder();
            record.getTopicCreatedBuilder()
                    .getTopicBuilder()
                    .setRestoring(true)
                    .addAllFormerOrigins(FormerOrigins.restored(request.getFormerOriginsList(), image))
                    .setWasTiered(request.getArchived()
                            || created.getTopicCreated().getTopic().getWasTiered())
                    .setFirstPartitions(request.getFirstPartitions());
            records.add(record.build());
        }
        return new Decision(
                records,
                after -> RestoreMetadataResponse.newBuilder()
                        .setTopic(((CreateTopicResponse) ordinary.answer().apply(after)).getTopic())
                        .build());
    }

    private static Decision open(long uid, MetadataImage image) {
        Topic topic = image.topic(uid)
                .orElseThrow(() -> new MetaException(
                        ErrorCode.UNKNOWN_TOPIC, "the topic with uid " + uid + " was deleted while it was restored"));
        return topic.restoring()
                ? Decision.one(
                        MetaRecord.newBuilder()
                                .setTopicRestored(TopicRestored.newBuilder().setUid(uid)),
                        DONE)
                : Decision.unchanged(DONE);
    }

    /** What exists stays as it is: it was restored by an earlier attempt, and may have been in use since. */
    private static Decision items(RestoreItems request, MetadataImage image) {
        List<MetaRecord> records = new ArrayList<>();
        for (BackupItem item : request.getItemsList()) {
            try {
                records.addAll(item(MetaRecord.parser().parseFrom(item.getRecord()), image));
            } catch (MetaException refusal) {
                throw refusal;
            } catch (Exception e) { // not parsed, or not a value that replay could read
                throw Bounds.invalid(
                        "the backup's record of " + Bounds.quoted(item.getName()) + " is invalid: " + e.getMessage());
            }
        }
        MetadataImage after = Changes.preview(image, records);
        Bounds.atMost("groups", after.groups().size(), Bounds.MAX_GROUPS);
        Bounds.atMost("groups with settings", after.groupSettings().size(), Bounds.MAX_GROUPS);
        Bounds.atMost("quotas", after.quotas().size(), Bounds.MAX_QUOTAS);
        return new Decision(records, committed -> DONE);
    }

    private static List<MetaRecord> item(MetaRecord record, MetadataImage image) {
        if (record.hasGroupSubscribed()) {
            return group(record.getGroupSubscribed().getGroup(), image);
        } else if (record.hasGroupConfigured()) {
            String name = Bounds.name("group", record.getGroupConfigured().getName(), image);
            var settings = GroupSettingsValues.from(record.getGroupConfigured().getSettings());
            DefaultsRules.checkKnownToAllNodes(settings.attributes().defaults(), image);
            if (!record.getGroupConfigured().getSettings().getCanaryProperty().isEmpty()) {
                Bounds.level("restoring a group's canary property", FeatureLevel.CANARIES, image);
            }
            return image.groupSettings().containsKey(name) ? List.of() : List.of(record);
        }
        Bounds.check(record.hasQuotaChanged(), "the backup has a kind of metadata that this version cannot restore");
        return image.quotas()
                        .containsKey(QuotaValues.from(record.getQuotaChanged()).key())
                ? List.of()
                : List.of(record);
    }

    private static List<MetaRecord> group(GroupValue stored, MetadataImage image) {
        long version = stored.getVersion() + NumberJumps.SUBSCRIPTION_VERSIONS;
        String name = Bounds.name("group", stored.getName(), image);
        ConsumerGroup existing = image.groups().get(name);
        if (existing != null && existing.firstVersion() == stored.getFirstVersion() && existing.version() >= version) {
            return List.of();
        }
        if (existing != null) {
            throw new MetaException(
                    ErrorCode.GROUP_EXISTS,
                    "group " + name
                            + " was created on this cluster: stop its consumers, delete it, and run the restore again");
        }
        GroupValue.Builder value = stored.toBuilder().setVersion(version);
        for (SubscriptionValue.Builder subscription : value.getSubscriptionsBuilderList()) {
            if (subscription.getSeenUid() != 0) {
                subscription.setSeenUid(
                        image.topic(subscription.getTopic()).map(Topic::uid).orElse(0L));
            }
        }
        ConsumerGroup group = GroupValues.from(value.build());
        if (!group.isAssigned()) {
            return List.of(GroupRules.subscribed(group));
        }
        GroupAssigned unowned =
                AssignmentValues.change(name, Assignment.none(version).version(), Map.of());
        return List.of(
                GroupRules.subscribed(group),
                MetaRecord.newBuilder().setGroupAssigned(unowned).build());
    }
}
