package io.raftmq.broker.monitor.stats;

import io.raftmq.broker.replica.runtime.LagRule;
import io.raftmq.client.wire.proto.LedPartition;
import io.raftmq.meta.model.Partition;
import java.util.Map;

/**
 * One partition in a snapshot.
 *
 * @param placement its replicas, and any move or rebuild in progress
 * @param leader the node that reported it; -1 if it is missing
 * @param report its offsets, bytes, timers, open transactions and replica lag; all zero if it is missing
 * @param groups the groups that have state in it, by name; see also {@link ClusterStats#progress}
 */
public record PartitionStats(
        String topic,
        Partition placement,
        int leader,
        LedPartition report,
        Rates rates,
        Map<String, GroupProgress> groups) {
    public int partition() {
        return placement.id().partition();
    }

    /** Whether no node reported it: it has no leader, or its leader is missing. */
    public boolean isMissing() {
        return leader < 0;
    }

    /** Retained messages. */
    public long messages() {
        return report.getEndOffset() - report.getLogStartOffset();
    }

    /** Whether a replica is missing, offline or lagging. False if the partition is missing. */
    public boolean isUnderReplicated() {
        return !isMissing()
                && (placement.isRebuilding()
                        || placement.replicas().size() < placement.goal().size()
                        || report.getFollowersList().stream()
                                .anyMatch(each -> !each.getLearner() && !each.getInSync()));
    }

    /** What the group would have to consume here if it subscribed to the topic. */
    Backlog backlogIfSubscribed(String group, long nowMs) {
        return report.getGroupsList().stream()
                .filter(standing -> standing.getGroup().equals(group) && standing.getOffset() >= 0)
                .findFirst()
                .map(standing -> Backlog.of(LagRule.SUBSCRIBED, standing, report, nowMs))
                .orElseGet(() -> fromEarliest(nowMs).backlog());
    }

    /** The progress of a group that has not started here. */
    GroupProgress fromEarliest(long nowMs) {
        return new GroupProgress(
                partition(), -1, Backlog.of(LagRule.SUBSCRIBED, Backlog.NOT_STARTED, report, nowMs), Rates.NONE);
    }
}
