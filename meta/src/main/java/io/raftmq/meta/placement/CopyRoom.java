package io.raftmq.meta.placement;

import io.raftmq.client.wire.DiskRoom;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import java.util.HashMap;
import java.util.Map;

/**
 * Whether copies fit on their nodes. Moves in progress count with what they have yet to copy. Replicas that are leaving a node make
 * no room until they are erased. One instance serves one decision.
 */
final class CopyRoom {
    private final NodeReports reports;
    private final Map<Integer, Long> promised = new HashMap<>();

    CopyRoom(MetadataImage image, NodeReports reports) {
        this.reports = reports;
        for (Partition partition : image.partitions().values()) {
            for (Replica standby : partition.standbys()) {
                if (!partition.replicas().contains(standby)
                        && !partition.targets().contains(standby)) {
                    promised.merge(standby.node(), missing(partition, standby.node()), Long::sum);
                }
            }
            for (Replica target : partition.targets()) {
                if (!partition.replicas().contains(target)) {
                    promised.merge(target.node(), missing(partition, target.node()), Long::sum);
                }
            }
        }
    }

    boolean fits(Partition partition, Node node) {
        return isCounted(partition, node)
                || needed(partition, node) < reports.space(node.id()).roomBytes();
    }

    void add(Partition partition, Node node) {
        if (!isCounted(partition, node)) {
            promised.put(node.id(), needed(partition, node));
        }
    }

    /** @param what what cannot be done, naming the topic */
    MetaException refusal(String what, Partition partition, Node node) {
        return new MetaException(
                ErrorCode.INVALID_PLACEMENT,
                what + ": " + shortfall(partition, node) + "; add disk space or a node, or shorten retention");
    }

    String shortfall(Partition partition, Node node) {
        return DiskRoom.shortfall(
                node.id(),
                isCounted(partition, node) ? missing(partition, node.id()) : needed(partition, node),
                reports.space(node.id()).roomBytes());
    }

    private static boolean isCounted(Partition partition, Node node) {
        return partition.replicas().contains(node.replica())
                || partition.targets().contains(node.replica());
    }

    private long needed(Partition partition, Node node) {
        boolean isPromised = partition.standbys().contains(node.replica());
        return promised.getOrDefault(node.id(), 0L) + (isPromised ? 0 : missing(partition, node.id()));
    }

    long missing(Partition partition, int node) {
        return Math.max(0, size(partition) - reports.space(node).bytesOf(partition.id()));
    }

    /** The leader's figure if there is one: a replica that lags may lack entries, or trims. */
    long size(Partition partition) {
        NodeSpace leader = reports.space(partition.leader());
        return leader.isKnown()
                ? leader.bytesOf(partition.id())
                : partition.replicas().stream()
                        .mapToLong(replica -> reports.space(replica.node()).bytesOf(partition.id()))
                        .max()
                        .orElse(0);
    }
}
