package io.raftmq.meta.placement;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * How many replicas each node has, against the limit it declared, and whether a copy fits on its disk.
 * A partition that is moving counts on the nodes it leaves and
 * on those it goes to, since both run a replica meanwhile. One instance serves one decision.
 */
public final class ReplicaCapacity {
    private final MetadataImage image;
    private final NodeReports reports;
    private final CopyRoom room;
    private final Map<Integer, Integer> placed = new HashMap<>();
    /** What this decision has added so far. */
    private final Map<Integer, Integer> added = new HashMap<>();

    public ReplicaCapacity(MetadataImage image, NodeReports reports) {
        this.image = image;
        this.reports = reports;
        room = new CopyRoom(image, reports);
        Set<Integer> nodes = new HashSet<>();
        for (Partition partition : image.partitions().values()) {
            nodes.clear();
            nodes.add(partition.rebuilding());
            partition.replicas().forEach(replica -> nodes.add(replica.node()));
            partition.targets().forEach(replica -> nodes.add(replica.node()));
            partition.learners().forEach(replica -> nodes.add(replica.node()));
            partition.standbys().forEach(replica -> nodes.add(replica.node()));
            nodes.forEach(node -> placed.merge(node, 1, Integer::sum));
        }
    }

    /** Refuses a move that gives a replica to a node that is at its limit or has no room for it. */
    public void checkMove(String topic, Partition partition, List<Replica> targets) {
        for (Replica target : targets) {
            Node node = image.node(target.node()).orElseThrow();
            if (!fits(partition, node)) {
                throw refusal(
                        "partition " + partition.id().partition() + " of topic " + topic + " cannot be moved",
                        partition,
                        node,
                        "choose another node");
            }
        }
    }

    /** Whether the node can take one more replica. */
    boolean fitsOneMore(Node node) {
        int limit = reports.maxReplicas(node);
        return limit == 0 || placed.getOrDefault(node.id(), 0) + added.getOrDefault(node.id(), 0) < limit;
    }

    /** Whether the node can hold a replica of the partition; one that it has already needs no more capacity. */
    boolean fits(Partition partition, Node node) {
        return isWithinLimit(partition, node) && room.fits(partition, node);
    }

    boolean isWithinLimit(Partition partition, Node node) {
        return fitsOneMore(node) || partition.touches(node.id());
    }

    CopyRoom room() {
        return room;
    }

    /** Counts a copy of the partition to a node, or refuses it for lack of disk space. */
    public void reserveRoom(String what, Partition partition, Node node) {
        if (!room.fits(partition, node)) {
            throw room.refusal(what, partition, node);
        }
        room.add(partition, node);
    }

    /** Counts a copy of the partition to the node. */
    void add(Partition partition, Node node) {
        room.add(partition, node);
        if (!partition.touches(node.id())) {
            add(node);
        }
    }

    void add(Node node) {
        added.merge(node.id(), 1, Integer::sum);
    }

    /**
     * @param what what cannot be done, naming the topic
     * @param remedy the one that is particular to the request
     */
    MetaException refusal(String what, Node full, String remedy) {
        return new MetaException(
                ErrorCode.INVALID_PLACEMENT,
                what + ": node " + full.id() + " would exceed its limit of " + reports.maxReplicas(full)
                        + " replicas (it has " + placed.getOrDefault(full.id(), 0) + "); " + remedy
                        + ", delete a topic, or restart the node with a larger heap or a higher node.max-replicas");
    }

    /** Says why a copy of the partition does not {@linkplain #fits fit}. */
    MetaException refusal(String what, Partition partition, Node full, String remedy) {
        return isWithinLimit(partition, full) ? room.refusal(what, partition, full) : refusal(what, full, remedy);
    }
}
