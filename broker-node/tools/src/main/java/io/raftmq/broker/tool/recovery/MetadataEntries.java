package io.raftmq.broker.tool.recovery;

import io.raftmq.client.wire.proto.RecoveryGroup;
import io.raftmq.client.wire.proto.RecoveryOutcome;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.LocalRetention;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.QueuedMove;
import io.raftmq.meta.model.Replica;
import io.raftmq.meta.model.Sites;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.model.TopicConfig;
import io.raftmq.meta.proto.ClusterFormed;
import io.raftmq.meta.proto.GroupSubscribed;
import io.raftmq.meta.proto.GroupValue;
import io.raftmq.meta.proto.MetaEntry;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.proto.NodeRemoved;
import io.raftmq.meta.proto.PartitionReported;
import io.raftmq.meta.proto.PartitionTargeted;
import io.raftmq.meta.proto.ReplicaValue;
import io.raftmq.meta.proto.SubscriptionValue;
import io.raftmq.meta.record.EntryCodec;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.record.GroupValues;
import io.raftmq.meta.record.NodeValues;
import io.raftmq.meta.record.QueuedMoveValues;
import io.raftmq.meta.record.SiteValues;
import io.raftmq.meta.record.TopicValues;
import io.raftmq.meta.state.DefaultsRules;
import io.raftmq.meta.state.NumberJumps;
import io.raftmq.store.GroupId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The entries that bring the metadata in line with a plan. Pure. */
final class MetadataEntries {
    private static final int RECORDS_PER_ENTRY = 1_000;
    private static final int BYTES_PER_ENTRY = 1 << 20;

    private MetadataEntries() {}

    /**
     * @param image the metadata at the end of the surviving log
     * @param firstIndex the Raft index of the first entry; the others follow it
     */
    static List<ByteBuffer> of(RecoveryPlan plan, MetadataImage image, long firstIndex) {
        List<MetaRecord> records = DefaultsRules.keepingOrigin(image, records(plan, image));
        List<ByteBuffer> entries = new ArrayList<>();
        for (int from = 0; from < records.size(); ) {
            int to = endOfEntry(records, from);
            entries.add(EntryCodec.encode(MetaEntry.newBuilder()
                    .setFeatureLevel(image.featureLevel())
                    .setBaseIndex(entries.isEmpty() ? image.index() : firstIndex + entries.size() - 1)
                    .addAllRecords(records.subList(from, to))
                    .build()));
            from = to;
        }
        return entries;
    }

    private static int endOfEntry(List<MetaRecord> records, int from) {
        int to = from;
        long bytes = 0;
        while (to < records.size() && to - from < RECORDS_PER_ENTRY && bytes < BYTES_PER_ENTRY) {
            bytes += records.get(to++).getSerializedSize();
        }
        return to;
    }

    /**
     * A partition that lost entries may have lost a group's position with them. It counts as newer than its subscribers from now on, so
     * one that has no position there begins at the oldest message instead of the end.
     */
    private static List<MetaRecord> subscribersMissNothing(RecoveryPlan plan, MetadataImage image) {
        Map<Long, Integer> firstIncomplete = plan.getGroupsList().stream()
                .filter(group -> group.getOutcome() != RecoveryOutcome.RECOVERY_COMPLETE)
                .collect(Collectors.toMap(RecoveryGroup::getTopicUid, RecoveryGroup::getPartition, Math::min));
        List<MetaRecord> records = new ArrayList<>();
        for (ConsumerGroup group : image.groups().values()) {
            GroupValue before = GroupValues.of(group);
            GroupValue.Builder after = before.toBuilder();
            for (SubscriptionValue.Builder subscription : after.getSubscriptionsBuilderList()) {
                image.topic(subscription.getTopic()).ifPresent(topic -> {
                    Integer first = firstIncomplete.get(topic.uid());
                    if (first != null && !group.awaited(topic, first)) {
                        subscription.setSeenUid(topic.uid()).setSeenPartitions(first);
                    }
                });
            }
            if (!after.build().equals(before)) {
                records.add(MetaRecord.newBuilder()
                        .setGroupSubscribed(GroupSubscribed.newBuilder().setGroup(after))
                        .build());
            }
        }
        return records;
    }

    /** The metadata may have lost that a topic has an archive. Turning the tier on and off marks it, so that its objects are cleaned up. */
    private static List<MetaRecord> forgottenArchives(RecoveryPlan plan, MetadataImage image) {
        return plan.getGroupsList().stream()
                .filter(RecoveryGroup::getArchived)
                .map(RecoveryGroup::getTopicUid)
                .distinct()
                .flatMap(uid -> image.topic(uid).stream())
                .filter(topic -> !topic.wasTiered())
                .flatMap(topic -> Stream.of(
                        configured(topic, new LocalRetention(TopicConfig.UNLIMITED, Long.MAX_VALUE)),
                        configured(topic, LocalRetention.OFF)))
                .toList();
    }

    private static MetaRecord configured(Topic topic, LocalRetention retention) {
        MetaRecord.Builder record = MetaRecord.newBuilder();
        record.getTopicConfiguredBuilder()
                .setUid(topic.uid())
                .setConfig(TopicValues.of(topic.config().withLocalRetention(retention)));
        return record.build();
    }

    private static List<MetaRecord> records(RecoveryPlan plan, MetadataImage image) {
        List<MetaRecord> records = new ArrayList<>(subscribersMissNothing(plan, image));
        ForgottenGroups.adopted(plan, image)
                .forEach(group -> records.add(MetaRecord.newBuilder()
                        .setGroupSubscribed(GroupSubscribed.newBuilder().setGroup(GroupValues.of(group)))
                        .build()));
        records.add(NumberJumps.record(image)); // after them, since it raises the groups' versions
        if (plan.getRaisedLevel() > 0) {
            MetaRecord.Builder raised = MetaRecord.newBuilder();
            raised.getFeatureLevelRaisedBuilder().setLevel(plan.getRaisedLevel());
            records.add(raised.build());
        }
        if (Math.max(image.featureLevel(), plan.getRaisedLevel()) >= FeatureLevel.TIER) {
            records.addAll(forgottenArchives(plan, image));
        }
        records.addAll(ForgottenGroups.bindings(plan, image));
        // Raft indexes and offsets are used again, so whatever is filed under the cluster's id must not be mixed with
        // the old.
        UUID id = UUID.nameUUIDFromBytes(plan.getClusterId().getBytes(StandardCharsets.UTF_8));
        records.add(MetaRecord.newBuilder()
                .setClusterFormed(ClusterFormed.newBuilder().setClusterId(id.toString()))
                .build());
        for (RecoveryGroup group : plan.getGroupsList()) {
            if (group.getGoesOffline()) {
                List<ReplicaValue> none = NodeValues.ofAll(List.of(Replica.OFFLINE));
                records.addAll(placed(group, Replica.UNKNOWN_NODE, none, none));
            } else if (group.getSource() != 0 && group.getTopicUid() != GroupId.METADATA.topicUid()) {
                records.addAll(placed(
                        group,
                        group.getSource(),
                        replicas(group.getVotersList(), image),
                        replicas(group.getTargetsList(), image)));
            }
        }
        if (image.sites().hasStandby()) {
            records.addAll(sites(plan, image));
        }
        plan.getLostNodesList()
                .forEach(node -> records.add(MetaRecord.newBuilder()
                        .setNodeRemoved(NodeRemoved.newBuilder().setId(node))
                        .build()));
        return records;
    }

    /** Forgets a site without survivors, and the standby copies that are lost or are now in the active site. */
    private static List<MetaRecord> sites(RecoveryPlan plan, MetadataImage image) {
        boolean promoted = !plan.getPromotedSite().isEmpty();
        boolean oneSite = promoted
                || plan.getSurvivorsList().stream().noneMatch(survivor -> image.isStandby(survivor.getNodeId()));
        List<MetaRecord> records = new ArrayList<>();
        if (oneSite) {
            records.add(SiteValues.changed(
                    new Sites(promoted ? plan.getPromotedSite() : image.sites().active(), "", false)));
        }
        for (RecoveryGroup group : plan.getGroupsList()) {
            image.partition(new GroupId(group.getTopicUid(), group.getPartition()))
                    .ifPresent(partition -> {
                        List<Replica> kept = oneSite || group.getGoesOffline()
                                ? List.of()
                                : partition.standbys().stream()
                                        .filter(standby -> !plan.getLostNodesList()
                                                        .contains(standby.node())
                                                && !group.getSetAsideList().contains(standby.node()))
                                        .toList();
                        if (!kept.equals(partition.standbys())) {
                            records.add(SiteValues.targeted(partition.id(), kept));
                        }
                    });
        }
        if (promoted) { // they were planned for the lost site, or for a switch
            for (QueuedMove move : image.queuedMoves().values()) {
                MetaRecord.Builder record = MetaRecord.newBuilder();
                record.getMovesQueuedBuilder().addRemoved(QueuedMoveValues.of(move));
                records.add(record.build());
            }
        }
        return records;
    }

    private static List<MetaRecord> placed(
            RecoveryGroup group, int leader, List<ReplicaValue> voters, List<ReplicaValue> targets) {
        return List.of(
                MetaRecord.newBuilder()
                        .setPartitionReported(PartitionReported.newBuilder()
                                .setUid(group.getTopicUid())
                                .setPartition(group.getPartition())
                                .setLeader(leader)
                                .setTerm(group.getTerm())
                                .addAllVoters(voters))
                        .build(),
                MetaRecord.newBuilder()
                        .setPartitionTargeted(PartitionTargeted.newBuilder()
                                .setUid(group.getTopicUid())
                                .setPartition(group.getPartition())
                                .addAllReplicas(targets))
                        .build());
    }

    private static List<ReplicaValue> replicas(List<Integer> nodes, MetadataImage image) {
        List<Replica> replicas = new ArrayList<>();
        for (int node : nodes) {
            replicas.add(
                    node == Replica.UNKNOWN_NODE
                            ? Replica.vacancy(replicas.size())
                            : image.node(node).orElseThrow().replica());
        }
        return NodeValues.ofAll(replicas);
    }
}
