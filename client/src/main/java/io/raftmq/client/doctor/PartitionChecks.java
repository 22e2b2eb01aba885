package io.raftmq.client.doctor;

import static io.raftmq.client.Diagnosis.Severity.CRITICAL;
import static io.raftmq.client.Diagnosis.Severity.INFO;
import static io.raftmq.client.Diagnosis.Severity.WARNING;
import static io.raftmq.client.doctor.Findings.see;
import static io.raftmq.client.doctor.Findings.some;

import io.raftmq.client.wire.proto.LedPartition;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.NodeReport;
import io.raftmq.client.wire.proto.PartitionInfo;
import io.raftmq.client.wire.proto.TopicInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Whether each partition has a quorum, a leader and all its replicas. */
final class PartitionChecks {
    private static final int SAFE_REPLICAS = 3;

    private final Set<Integer> up;
    private final Map<Id, LedPartition> led = new HashMap<>();
    private final Set<Replica> quarantined = new HashSet<>();
    private final List<String> offline = new ArrayList<>();
    private final List<String> withoutQuorum = new ArrayList<>();
    private final List<String> withoutLeader = new ArrayList<>();
    private final List<String> underReplicated = new ArrayList<>();

    private record Id(long topicUid, int partition) {}

    private record Replica(Id id, int node) {}

    PartitionChecks(Set<Integer> up, List<NodeReport> reports) {
        this.up = up;
        for (NodeReport report : reports) {
            report.getPartitionsList()
                    .forEach(each -> led.merge(
                            new Id(each.getTopicUid(), each.getPartition()),
                            each,
                            (a, b) -> a.getTerm() > b.getTerm() ? a : b));
            report.getQuarantinedList()
                    .forEach(each -> quarantined.add(
                            new Replica(new Id(each.getTopicUid(), each.getPartition()), report.getNodeId())));
        }
    }

    void run(MetadataResponse metadata, Findings findings) {
        List<String> fewReplicas = new ArrayList<>();
        for (TopicInfo topic : metadata.getTopicsList()) {
            topic.getPartitionsList().forEach(partition -> classify(topic, partition));
            if (topic.getSettings().getReplicationFactor() < SAFE_REPLICAS) {
                fewReplicas.add(topic.getName());
            }
        }
        if (!offline.isEmpty()) {
            findings.add(
                    CRITICAL,
                    Problem.OFFLINE.with(offline.size(), some(offline)),
                    "partitions that a recovery left offline: " + some(offline),
                    "Restore them from a backup, or delete their topics." + see("lost-majority"));
        }
        if (!withoutQuorum.isEmpty()) {
            findings.add(
                    CRITICAL,
                    Problem.NO_QUORUM.with(withoutQuorum.size(), some(withoutQuorum)),
                    "partitions without a quorum: " + some(withoutQuorum),
                    "Restart the nodes that are down, with their data directories. If those are lost, do not empty any other directory."
                            + see("recovery"));
        }
        if (!withoutLeader.isEmpty()) {
            findings.add(
                    CRITICAL,
                    Problem.LEADERLESS.with(withoutLeader.size(), some(withoutLeader)),
                    "partitions without a known leader: " + some(withoutLeader),
                    "An election takes seconds, so check again. If it lasts, check that the nodes reach each other's Raft ports, and read their logs.");
        }
        if (!underReplicated.isEmpty()) {
            findings.add(
                    WARNING,
                    Problem.UNDER_REPLICATED.with(underReplicated.size()),
                    "partitions with a replica that is down, missing or behind: " + some(underReplicated),
                    "Restart the nodes that are down, or replace lost ones with empty nodes, and let them catch up. Until then stop no other node."
                            + see("recovery"));
        }
        long serving = metadata.getNodesList().stream()
                .filter(node -> !node.getStandby())
                .count();
        if (!fewReplicas.isEmpty() && serving >= SAFE_REPLICAS) {
            findings.add(
                    INFO,
                    Problem.FEW_REPLICAS.with(some(fewReplicas)),
                    "topics that are unavailable when one node fails: " + some(fewReplicas),
                    "Use a replication factor of 3 for data that matters." + see("rebalance"));
        }
    }

    private void classify(TopicInfo topic, PartitionInfo partition) {
        Id id = new Id(topic.getUid(), partition.getPartition());
        String name = topic.getName() + "/" + partition.getPartition();
        LedPartition report = led.get(id);
        boolean reported = report != null && report.getTerm() >= partition.getLeaderTerm();
        long healthy = partition.getReplicasList().stream()
                .filter(node -> up.contains(node) && !quarantined.contains(new Replica(id, node)))
                .count();
        if (partition.getReplicasList().equals(List.of(-1))) {
            offline.add(name);
        } else if (healthy * 2 <= partition.getReplicasCount()) {
            withoutQuorum.add(name);
        } else if (!reported && !up.contains(partition.getLeader())) {
            withoutLeader.add(name);
        } else if (healthy < partition.getReplicasCount()
                || partition.getReplicasCount()
                        < Math.min(
                                partition.getTargetReplicasCount(),
                                topic.getSettings().getReplicationFactor())
                || (report != null
                        && reported
                        && report.getFollowersList().stream()
                                .anyMatch(each -> !each.getLearner() && !each.getInSync()))) {
            underReplicated.add(name);
        }
    }
}
