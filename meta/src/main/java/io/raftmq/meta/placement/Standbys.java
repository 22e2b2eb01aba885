package io.raftmq.meta.placement;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.GroupId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses each partition's copies in the standby site. A copy that cannot be placed is left out until it can, so no request is
 * refused for it. A dead node keeps its copies unless it drains. One instance serves one decision.
 */
public final class Standbys {
    /** Large copies in progress to one node. They take no turns from moves. */
    private static final int COPIES_AT_A_TIME = 4;
    /** Smaller partitions, such as new ones, do not wait for a turn. */
    private static final long LARGE_BYTES = 4 << 20;
    /** Bounds one metadata entry. */
    private static final int MAX_PER_ROUND = 200;
    /** Moving a copy costs traffic between the sites, so nodes may differ by this many copies plus a quarter. */
    private static final int TOLERATED_GAP = 4;

    private final MetadataImage image;
    private final NodeReports reports;
    /** The nodes that may get new copies. */
    private final List<Node> nodes;

    private final Map<Integer, Integer> copies = new HashMap<>();
    private final Map<Integer, Integer> copying = new HashMap<>();
    /** For each full node, the bytes that have yet to begin leaving it. */
    private final Map<Integer, Long> excess = new HashMap<>();

    private @Nullable ReplicaCapacity capacity;

    private Standbys(MetadataImage image, NodeReports reports) {
        this.image = image;
        this.reports = reports;
        nodes = image.nodes().values().stream()
                .filter(node -> image.sites().isStandby(node) && node.alive() && node.takesReplicas())
                .toList();
        for (Partition partition : image.partitions().values()) {
            for (Replica standby : partition.standbys()) {
                copies.merge(standby.node(), 1, Integer::sum);
                if (!Repair.isLost(image, standby) && takesTurn(partition, standby.node())) {
                    copying.merge(standby.node(), 1, Integer::sum);
                }
            }
        }
        nodes.stream()
                .filter(node -> reports.bytesToRelease(node.id()) > 0)
                .forEach(node -> excess.put(node.id(), reports.bytesToRelease(node.id()) - leavingBytes(node)));
    }

    /** The partitions whose standby copies should change now, with the new ones. */
    public static Map<GroupId, List<Replica>> changes(MetadataImage image, NodeReports reports) {
        Standbys standbys = new Standbys(image, reports);
        Map<GroupId, List<Replica>> changes = new LinkedHashMap<>();
        for (Partition partition : image.partitions().values()) {
            // A partition that changes sites cannot wait for the next round: its old voters would be erased.
            if (changes.size() < MAX_PER_ROUND || standbys.changesSite(partition)) {
                List<Replica> wanted =
                        standbys.choose(partition).stream().map(Node::replica).toList();
                if (!wanted.equals(partition.standbys())) {
                    changes.put(partition.id(), wanted);
                    partition.standbys().forEach(replica -> standbys.copies.merge(replica.node(), -1, Integer::sum));
                    wanted.forEach(replica -> standbys.copies.merge(replica.node(), 1, Integer::sum));
                }
            }
        }
        return changes;
    }

    /** Refuses to drain a live node if a partition's only standby copy could not leave it. */
    public static void checkDrain(MetadataImage image, NodeReports reports, Node node) {
        Standbys standbys = new Standbys(image, reports);
        for (Partition partition : image.partitions().values()) {
            if (node.alive()
                    && partition.standbys().contains(node.replica())
                    && standbys.usable(partition, partition.standbys())
                            .allMatch(other -> other.equals(node) || other.draining())) {
                Node next = standbys.nodes.stream()
                        .filter(other ->
                                !other.equals(node) && standbys.capacity().fits(partition, other))
                        .findFirst()
                        .orElseThrow(
                                () -> new MetaException(
                                        ErrorCode.INVALID_PLACEMENT,
                                        "node " + node.id() + " cannot be drained because no other live node of site "
                                                + node.site()
                                                + " has capacity for its standby copies: add a node, or stop the site and run raftmq site remove"));
                standbys.capacity().add(partition, next);
            }
        }
    }

    private boolean changesSite(Partition partition) {
        return partition.standbys().stream().anyMatch(partition.goal()::contains)
                || (partition.moving() && SiteMoves.anyInStandbySite(image, partition.replicas()));
    }

    private List<Node> choose(Partition partition) {
        Topic topic = image.topic(partition.id().topicUid()).orElseThrow();
        List<Node> chosen =
                new ArrayList<>(usable(partition, partition.standbys()).toList());
        if (partition.isOffline() || topic.isRestoring(partition.id().partition())) {
            return chosen;
        }
        int wanted = topic.config().standbyReplicas();
        while (chosen.size() > wanted) {
            chosen.remove(Collections.max(chosen, byData(partition).thenComparing(byPlace(partition, chosen))));
        }
        while (chosen.size() < wanted) {
            Optional<Node> next = holder(partition, chosen)
                    .or(() -> best(partition, chosen, chosen).filter(node -> begin(partition, node)));
            if (next.isEmpty()) {
                break;
            }
            chosen.add(next.get());
        }
        for (Node node : List.copyOf(chosen)) {
            if (relieve(partition, node, chosen)) {
                break;
            }
        }
        return chosen;
    }

    /** The nodes of those replicas that can be standby copies: intact, and in another site than the partition's voters. */
    private Stream<Node> usable(Partition partition, List<Replica> replicas) {
        boolean votesInStandbySite = SiteMoves.isDue(image, partition);
        return replicas.stream()
                .filter(replica ->
                        !Repair.isLost(image, replica) && !partition.goal().contains(replica))
                .flatMap(replica -> image.node(replica.node()).stream())
                .filter(node -> image.sites().isStandby(node) != votesInStandbySite
                        && (node.alive() || !node.draining())
                        && !reports.isDamaged(node.id(), partition.id()));
    }

    /** A node that has the data already, as a voter that is leaving or as a learner. */
    private Optional<Node> holder(Partition partition, List<Node> chosen) {
        return Stream.concat(usable(partition, partition.replicas()), usable(partition, partition.learners()))
                .filter(node -> !node.draining() && !chosen.contains(node))
                .min(byData(partition).thenComparing(byPlace(partition, chosen)));
    }

    /** The node for a new copy. There is none until the leader's node has been heard, which tells the partition's size. */
    private Optional<Node> best(Partition partition, List<Node> chosen, List<Node> staying) {
        boolean sized = partition.leader() == Replica.UNKNOWN_NODE
                || (Repair.isAlive(image, partition.leader()) && reports.isRidOf(partition.leader(), partition.id()));
        if (!sized || SiteMoves.isDue(image, partition)) {
            return Optional.empty();
        }
        return nodes.stream()
                .filter(node -> !chosen.contains(node)
                        && reports.isRidOf(node.id(), partition.id())
                        && capacity().fits(partition, node))
                .min(byPlace(partition, staying));
    }

    /** Takes the copy off a node that drains, is full or has far more copies than another. Returns whether it did. */
    private boolean relieve(Partition partition, Node node, List<Node> chosen) {
        long bytes = reports.space(node.id()).bytesOf(partition.id());
        boolean mustLeave = node.draining() || (bytes > 0 && excess.getOrDefault(node.id(), 0L) > 0);
        if (!node.alive()
                || image.sites().switching()
                || !partition.standbys().contains(node.replica())
                || (!mustLeave && nodes.stream().noneMatch(other -> hasFarMore(node, other)))) {
            return false;
        }
        List<Node> staying =
                chosen.stream().filter(other -> !other.equals(node)).toList();
        Optional<Node> next = best(partition, chosen, staying)
                .filter(other -> mustLeave
                        || (hasFarMore(node, other)
                                && !reports.isFilling(other.id())
                                && Placer.sameRack(other, staying) <= Placer.sameRack(node, staying)));
        if (next.isPresent() && begin(partition, next.get())) {
            chosen.set(chosen.indexOf(node), next.get());
            excess.computeIfPresent(node.id(), (id, left) -> left - bytes);
            return true;
        }
        return next.isEmpty() && node.draining() && !staying.isEmpty() && chosen.remove(node);
    }

    /** Counts a new copy, unless it must wait for a turn. */
    private boolean begin(Partition partition, Node node) {
        if (takesTurn(partition, node.id()) && copying.merge(node.id(), 1, Integer::sum) > COPIES_AT_A_TIME) {
            return false;
        }
        capacity().add(partition, node);
        return true;
    }

    private boolean takesTurn(Partition partition, int node) {
        return reports.space(partition.leader()).bytesOf(partition.id()) >= LARGE_BYTES
                && !reports.space(node).hasCompleteCopy(partition.id())
                && Repair.hasMajority(image, partition);
    }

    private long leavingBytes(Node node) {
        NodeSpace space = reports.space(node.id());
        return space.replicaBytes().keySet().stream()
                .filter(id -> image.partition(id)
                        .filter(partition -> partition.standbys().contains(node.replica()))
                        .isEmpty())
                .mapToLong(space::bytesOf)
                .sum();
    }

    private boolean hasFarMore(Node node, Node other) {
        return copiesOn(node) > copiesOn(other) + copiesOn(other) / 4 + TOLERATED_GAP;
    }

    private int copiesOn(Node node) {
        return copies.getOrDefault(node.id(), 0);
    }

    private Comparator<Node> byData(Partition partition) {
        return Comparator.comparing((Node node) -> !node.alive())
                .thenComparing(node -> !reports.isRidOf(node.id(), partition.id()))
                .thenComparing(node -> !partition.replicas().contains(node.replica())
                        && !reports.space(node.id()).hasCompleteCopy(partition.id()));
    }

    private Comparator<Node> byPlace(Partition partition, List<Node> others) {
        return Comparator.comparingLong((Node node) -> Placer.sameRack(node, others))
                .thenComparing(node -> reports.isFilling(node.id()))
                .thenComparingInt(this::copiesOn)
                .thenComparingLong(node -> Placer.tieBreak(partition.id(), node));
    }

    /** Built on demand, since most rounds place nothing. */
    private ReplicaCapacity capacity() {
        if (capacity == null) {
            capacity = new ReplicaCapacity(image, reports);
        }
        return capacity;
    }
}
