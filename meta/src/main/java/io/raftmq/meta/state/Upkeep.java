package io.raftmq.meta.state;

import io.raftmq.meta.model.ClusterSettings;
import io.raftmq.meta.model.Directory;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.placement.Eviction;
import io.raftmq.meta.placement.NodeReports;
import io.raftmq.meta.proto.ClusterFormed;
import io.raftmq.meta.proto.FormedNode;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.ClusterValues;
import io.raftmq.meta.record.NodeValues;
import io.raftmq.store.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/** What the metadata group's leader decides without being asked, as time passes. */
public final class Upkeep {
    private static final int REPAIRS_AT_A_TIME = 32;
    private static final int DRAINS_AT_A_TIME = 16;
    private static final int REBUILDS_AT_A_TIME = 8;

    private Upkeep() {}

    /** Forms the cluster, with those of its settings that feature level 1 can store. */
    public static List<MetaRecord> form(
            String clusterId, SortedMap<Integer, Directory> nodes, ClusterSettings settings) {
        ClusterFormed.Builder formed = ClusterFormed.newBuilder().setClusterId(clusterId);
        nodes.forEach((id, directory) ->
                formed.addNodes(FormedNode.newBuilder().setId(id).setDirectory(NodeValues.of(directory))));
        return List.of(
                MetaRecord.newBuilder().setClusterFormed(formed).build(),
                MetaRecord.newBuilder()
                        .setSettingsChanged(
                                ClusterValues.of(settings).toBuilder().clearDeadLetterRetentionMs())
                        .build());
    }

    /**
     * Everything that is due: nodes that fell silent, partitions that must move, owners of
     * assigned groups' partitions that must change, the metadata group's membership.
     *
     * @param membership the metadata group's committed membership
     */
    public static List<MetaRecord> due(MetadataImage image, LeaderMemory memory, Membership membership, long now) {
        memory.members().expire(now);
        List<MetaRecord> records = new ArrayList<>(NodeRules.deaths(image, memory, now));
        NodeReports reports = memory.reports().at(now);
        boolean settled = memory.isSettled(image);
        records.addAll(PartitionRules.repairs(image, reports, settled, REPAIRS_AT_A_TIME, DRAINS_AT_A_TIME));
        records.addAll(AssignmentRules.due(image, memory, now));
        if (!settled || memory.reports().hasDamage()) {
            records.addAll(PartitionRules.rebuilds(image, reports, REBUILDS_AT_A_TIME));
        }
        if (records.isEmpty()) { // what was just decided could make a replica indispensable
            Eviction.moves(image, reports, DRAINS_AT_A_TIME)
                    .forEach(
                            move -> records.add(PartitionRules.targeted(move.group(), move.targets(), move.rebuilding())
                                    .build()));
        }
        if (!image.queuedMoves().isEmpty()) { // repairs and rebuilds go first
            records.addAll(MoveQueueRules.due(Changes.preview(image, records), reports));
        }
        if (!membership.voters().isEmpty() && !membership.equals(image.cluster().metaGroup())) {
            records.add(MetaRecord.newBuilder()
                    .setMetaGroupChanged(ClusterValues.of(membership))
                    .build());
        }
        records.addAll(memory.backlogGroups().due(image, memory.members(), now));
        if (image.sites().hasStandby()) {
            records.addAll(SiteRules.due(Changes.preview(image, records), reports));
        }
        return records;
    }
}
