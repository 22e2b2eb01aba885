package io.raftmq.client.doctor;

import static io.raftmq.client.Diagnosis.Severity.CRITICAL;
import static io.raftmq.client.Diagnosis.Severity.WARNING;
import static io.raftmq.client.doctor.Findings.see;
import static io.raftmq.client.doctor.Findings.some;

import io.raftmq.client.wire.proto.LedPartition;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.NodeReport;
import io.raftmq.client.wire.proto.TopicInfo;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Tiered storage: the store, the uploads and the objects.  */
final class TierChecks {
    private static final long GRACE_MS = Duration.ofMinutes(15).toMillis();
    private static final int STAMP_LEVEL = 5;
    private static final String PAGE = "tiered-storage";

    private TierChecks() {}

    /** The partitions whose upload is overdue. A lag of up to {@code tier.chunk.age} is normal. */
    private static List<LedPartition> overdue(NodeReport report, long nowMs) {
        return report.getPartitionsList().stream()
                .filter(each -> each.getOldestUnarchivedMs() > 0
                        && nowMs - each.getOldestUnarchivedMs() - GRACE_MS > report.getTierChunkAgeMs())
                .toList();
    }

    /** From feature level 5 the nodes tell by the store's stamp, so they may mount it at different paths. */
    static void compareStores(List<NodeReport> reports, MetadataResponse metadata, Findings findings) {
        if (metadata.getFeatureLevel() >= STAMP_LEVEL) {
            return;
        }
        Map<Integer, String> sites =
                metadata.getNodesList().stream().collect(Collectors.toMap(NodeInfo::getId, NodeInfo::getSite));
        Map<String, NodeReport> firstOfSite = new HashMap<>();
        for (NodeReport report : reports) {
            NodeReport first = report.getTierStore().isEmpty()
                    ? null
                    : firstOfSite.putIfAbsent(sites.getOrDefault(report.getNodeId(), ""), report);
            if (first != null && !first.getTierStore().equals(report.getTierStore())) {
                findings.add(
                        WARNING,
                        Problem.TIER_STORES.with(report.getTierStore(), first.getTierStore()),
                        report.getNodeId(),
                        "uses the store " + report.getTierStore() + ", but node " + first.getNodeId() + " uses "
                                + first.getTierStore(),
                        "Unless these are the same store, each lacks objects: delete neither, and finish the move."
                                + see("store-owner"));
            }
        }
    }

    static void checkNode(NodeReport report, MetadataResponse metadata, long nowMs, Findings findings) {
        int node = report.getNodeId();
        if (!report.getTierFailure().isEmpty()) {
            findings.add(
                    WARNING,
                    Problem.TIER_STORE.with(report.getTierFailure()),
                    node,
                    "cannot use the object store: " + report.getTierFailure(),
                    "Readers of archived messages wait, and the disk fills. Check the store, and the node's tier settings."
                            + see(PAGE));
        }
        if (!report.getTierConflict().isEmpty()) {
            findings.add(
                    CRITICAL,
                    Problem.TIER_OWNER.with(report.getTierConflict()),
                    node,
                    "has stopped uploading and deleting: " + report.getTierConflict(),
                    "Give a copy of a cluster its own store, and all nodes of a site the same one. If this store is complete and meant for this cluster, run raftmq cluster claim-store."
                            + see("store-owner"));
        }
        List<LedPartition> late = overdue(report, nowMs);
        if (!late.isEmpty()) {
            Set<Long> uids = late.stream().map(LedPartition::getTopicUid).collect(Collectors.toSet());
            List<String> topics = metadata.getTopicsList().stream()
                    .filter(topic -> uids.contains(topic.getUid()))
                    .map(TopicInfo::getName)
                    .toList();
            findings.add(
                    WARNING,
                    Problem.TIER_LAG.with(late.size()),
                    node,
                    "is behind with the uploads of " + some(topics),
                    "This is normal while a newly tiered topic uploads its history; raftmq topic describe shows the progress. Otherwise check the store and the node's log."
                            + see(PAGE));
        }
        if (report.getTierDamagedObjectsCount() > 0) {
            findings.add(
                    CRITICAL,
                    Problem.TIER_DAMAGE.with(report.getTierDamagedObjects(0)),
                    node,
                    "found archived objects missing, corrupt or unreadable: "
                            + some(report.getTierDamagedObjectsList()),
                    "Consumers stop at their messages. Restore the objects and check the bucket's lifecycle rules, or give them up with raftmq node scrub --accept-loss."
                            + see(PAGE));
        }
    }
}
