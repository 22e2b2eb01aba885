package io.raftmq.meta.placement;

import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import io.raftmq.store.GroupId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Takes replicas off a node that stays full, the largest first, until it has room. A replica moves to another node if one can take
 * it. Otherwise it is given up, and {@link Rebuild} brings it back when it fits.
 */
public final class Eviction {
    private final MetadataImage image;
    private final NodeReports reports;
    private final Node node;
    private final NodeSpace space;

    private Eviction(MetadataImage image, NodeReports reports, Node node) {
        this.image = image;
        this.reports = reports;
        this.node = node;
        this.space = reports.space(node.id());
    }

    /**
     * The moves to begin now, all off one node.
     *
     * @param atATime at most so many partitions are leaving a node
     */
    public static List<Repair.Move> moves(MetadataImage image, NodeReports reports, int atATime) {
        return image.nodes().values().stream()
                .filter(node -> node.alive() && reports.bytesToRelease(node.id()) > 0)
                .map(node -> new Eviction(image, reports, node).plan(atATime))
                .filter(moves -> !moves.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private List<Repair.Move> plan(int atATime) {
        long needed = reports.bytesToRelease(node.id());
        int turns = atATime;
        List<Partition> candidates = new ArrayList<>();
        for (GroupId id : space.replicaBytes().keySet()) {
            Partition partition = image.partition(id).orElse(null);
            if (partition == null || !partition.goal().contains(node.replica())) {
                needed -= space.bytesOf(id); // about to be erased
                turns -= partition != null && partition.moving() ? 1 : 0;
            } else if (!partition.moving() && !partition.isRebuilding() && Repair.proceeds(image, partition)) {
                candidates.add(partition);
            }
        }
        if (needed <= 0 || turns <= 0 || candidates.isEmpty()) {
            return List.of();
        }
        candidates.sort(Comparator.comparingLong(this::size).reversed().thenComparing(Partition::id));
        return choose(candidates, needed, turns);
    }

    private List<Repair.Move> choose(List<Partition> candidates, long bytes, int turns) {
        List<Repair.Move> moves = new ArrayList<>();
        List<Partition> dispensable = new ArrayList<>();
        Placer placer = new Placer(image, reports);
        long needed = bytes;
        for (Partition partition : candidates) {
            if (needed > 0 && placer.hasAnother(partition)) {
                moves.add(new Repair.Move(
                        partition.id(), placer.replace(partition, Set.of(node.replica())), Replica.UNKNOWN_NODE));
                needed -= size(partition);
            } else if (isDispensable(partition)) {
                dispensable.add(partition);
            }
        }
        // If the disk would be full even without them, giving them up would only cost durability.
        if (dispensable.stream().mapToLong(this::size).sum() >= needed) {
            for (int i = 0; needed > 0; i++) {
                Partition partition = dispensable.get(i);
                moves.add(new Repair.Move(partition.id(), others(partition), node.id()));
                needed -= size(partition);
            }
        }
        return moves.stream().limit(turns).toList();
    }

    /** All other replicas are healthy, one of them leads, and those with room are a majority of the replication factor. */
    private boolean isDispensable(Partition partition) {
        List<Replica> others = others(partition);
        int factor =
                image.topic(partition.id().topicUid()).orElseThrow().config().replicationFactor();
        long withRoom = others.stream()
                .map(replica -> reports.space(replica.node()))
                .filter(other -> other.isKnown() && other.roomBytes() > 0)
                .count();
        return partition.leader() != node.id()
                && withRoom > Math.max(factor, partition.replicas().size()) / 2
                && others.stream()
                        .allMatch(replica -> Repair.isAlive(image, replica.node())
                                && !Repair.isLost(image, replica)
                                && reports.isRidOf(replica.node(), partition.id()));
    }

    private List<Replica> others(Partition partition) {
        return Repair.without(node.replica(), partition.replicas());
    }

    private long size(Partition partition) {
        return space.bytesOf(partition.id());
    }
}
