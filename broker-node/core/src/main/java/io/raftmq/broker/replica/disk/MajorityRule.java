package io.raftmq.broker.replica.disk;

import io.raftmq.client.wire.proto.TrimTarget;
import io.raftmq.meta.model.Partition;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides how far a partition is trimmed early. The minority of its nodes that lacks the most space is ignored, so nothing goes
 * unless a majority is short, and then no more than it takes to give a majority room.
 */
enum MajorityRule {
    CONSUMED,
    UNCONSUMED;

    /** Whether a majority of the partition's nodes needs such messages deleted. */
    boolean applies(Partition partition, ClusterDisks disks) {
        return deciding(partition, disks).findAny().isPresent();
    }

    /** The Raft index below which such messages go; 0 for none. */
    long trimBelow(Partition partition, ClusterDisks disks) {
        return deciding(partition, disks)
                .map(node -> node.trims().getOrDefault(partition.id(), TrimTarget.getDefaultInstance()))
                .mapToLong(trim -> this == CONSUMED ? trim.getConsumedBelow() : trim.getForcedBelow())
                .max()
                .orElse(0);
    }

    private Stream<ClusterDisks.Entry> deciding(Partition partition, ClusterDisks disks) {
        List<ClusterDisks.Entry> nodes = partition.replicas().stream()
                .map(replica -> disks.of(replica.node()))
                .toList();
        return nodes.stream()
                .filter(node -> need(node) > 0)
                .sorted(Comparator.comparingLong(this::need).reversed())
                .skip(nodes.size() / 2);
    }

    private long need(ClusterDisks.Entry node) {
        return this == CONSUMED ? node.status().getBytesToFree() : node.status().getBytesToForce();
    }
}
