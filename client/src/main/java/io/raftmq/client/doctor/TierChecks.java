package io.raftmq.client.doctor;

import static io.raftmq.client.Diagnosis.Severity.CRITICAL;
import static io.raftmq.client.Diagnosis.Severity.WARNING;
import static io.raftmq.client.doctor.Findings.see;
import static io.raftmq.client.doctor.Findings.some;

import io.raftmq.client.wire.proto.LedPartition;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.NodeReport;
import io.raftmq.client.wire.proto.TopicInfo;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Tiered storage: the store, the uploads and the objects. The console uses the same conditions. */
public final class TierChecks {
    private static final long GRACE_MS = Duration.ofMinutes(15).toMillis();
    private static final String PAGE = "tiered-storage";

    private TierChecks() {}

    /** The partitions whose upload is overdue. A lag of up to {@code tier.chunk.age} is normal. */
    public static List<LedPartition> overdue(NodeReport report, long nowMs) {
        return report.getPartitionsList().stream()
                .filter(each -> each.getOldestUnarchivedMs() > 0
                        && nowMs - each.getOldestUnarchivedMs() - GRACE_MS > report.getTierChunkAgeMs())
                .toList();
    }

    static void checkNode(NodeReport report, MetadataResponse metadata, long nowMs, Findings findings) {
        int node = report.getNodeId();
        if (!report.getTierFailure().isEmpty()) {
            findings.add(
                    WARNING,
                    "tier-store",
                    node,
                    "cannot use the object store: " + report.getTierFailure(),
                    "Readers of archived messages wait, and the disk fills. Check the store, and the node's tier settings."
                            + see(PAGE));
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
                    "tier-lag",
                    node,
                    "is behind with the uploads of " + some(topics),
                    "This is normal while a newly tiered topic uploads its history; raftmq topic describe shows the progress. Otherwise check the store and the node's log."
                            + see(PAGE));
        }
        if (report.getTierDamagedObjectsCount() > 0) {
            findings.add(
                    CRITICAL,
                    "tier-damage",
                    node,
                    "found archived objects missing, corrupt or unreadable: "
                            + some(report.getTierDamagedObjectsList()),
                    "Consumers stop at their messages. Restore the objects and check the bucket's lifecycle rules, or give them up with raftmq node scrub --accept-loss."
                            + see(PAGE));
        }
    }
}
