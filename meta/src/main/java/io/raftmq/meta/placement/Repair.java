package io.raftmq.meta.placement;

import io.raftmq.client.wire.proto.ReplicaSize;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import io.raftmq.store.GroupId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the partitions that must move though nobody named them: a replica whose data directory is gone (its node came
 * back with an empty one, or left the cluster), and those of draining nodes; and the moves that would never end. A dead node's
 * replicas stay where they are, for it will be back, unless it drains.
 */
public final class Repair {
    /** Partition {@code group} should move to {@code targets}; {@code rebuilding} as before, see {@link Partition}. */
    public record Move(GroupId group, List<Replica> targets, int rebuilding) {}

    /** How many partitions are being copied for each node that lost its directory, or left the cluster. */
    private record Filling(MetadataImage image, Map<Integer, Integer> byNode) {
        Filling(MetadataImage image) {
            this(image, new HashMap<>());
        }

        void count(Partition partition) {
            lost(partition).forEach(node -> byNode.merge(node, 1, Integer::sum));
        }

        /** Counts it in, unless so many are under way for one of its nodes. */
        boolean begin(Partition partition, int most) {
            boolean may = lost(partition).allMatch(node -> byNode.getOrDefault(node, 0) < most);
            if (may) {
                count(partition);
            }
            return may;
        }

        private Stream<Integer> lost(Partition partition) {
            return Stream.concat(partition.replicas().stream(), partition.goal().stream())
                    .filter(replica -> isLost(image, replica))
                    .map(Replica::node)
                    .distinct();
        }
    }

    private Repair() {}

    /**
     * The moves to begin now.
     *
     * @param lostAtATime at most so many partitions are copied at a time for one node that lost its directory; the rest follow
     * @param draining at most so many partitions move off draining nodes at a time; those that cannot proceed because
     *     their leader or a newcomer is away are not counted
     */
    public static List<Move> moves(MetadataImage image, NodeReports reports, int lostAtATime, int draining) {
        List<Move> moves = new ArrayList<>();
        List<Partition> lost = new ArrayList<>();
        List<Partition> drains = new ArrayList<>();
        Filling filling = new Filling(image);
        int underway = 0;
        Set<Replica> staying = staying(image);
        for (Partition partition : image.partitions().values()) {
            if (partition.isOffline() || (!partition.moving() && staying.containsAll(partition.replicas()))) {
                continue;
            }
            if (partition.goal().stream().anyMatch(replica -> isLost(image, replica))) {
                lost.add(partition);
            } else if (partition.moving()) {
                Optional<Move> givenUp = givenUp(image, partition, reports);
                givenUp.ifPresent(moves::add);
                if (givenUp.isEmpty() && proceeds(image, partition)) {
                    underway++;
                    filling.count(partition);
                }
            } else if (partition.replicas().stream().anyMatch(replica -> isDraining(image, replica))) {
                drains.add(partition);
            }
        }
        if (lost.isEmpty() && drains.isEmpty()) {
            return moves;
        }
        Placer placer = new Placer(image, reports);
        Stream<Partition> copied = lost.stream()
                .filter(partition -> hasMajority(image, partition) && isAwaited(image, partition))
                .filter(partition -> refilled(image, partition)
                        .allMatch(node -> placer.capacity().room().fits(partition, node)))
                .filter(partition -> filling.begin(partition, lostAtATime));
        Stream<Partition> idle = lost.stream() // nothing is copied until a majority is back
                .filter(partition -> !hasMajority(image, partition) && isAwaited(image, partition))
                .limit(lostAtATime);
        Stream.concat(copied, idle).forEach(partition -> add(moves, partition, renewed(image, partition, placer)));
        // Those that cannot move come again each round: counted, they would keep the others from moving for ever.
        drains.stream()
                .filter(partition -> hasMajority(image, partition))
                .filter(placer::hasAnother)
                .limit(Math.max(0, draining - underway))
                .forEach(partition -> add(moves, partition, drained(image, partition, placer)));
        return moves;
    }

    /** Whether no partition is moving or being rebuilt, and no replica is lost or draining. Then {@link #moves} finds nothing. */
    public static boolean isSettled(MetadataImage image) {
        Set<Replica> staying = staying(image);
        return image.partitions().values().stream()
                .allMatch(each -> !each.moving() && !each.isRebuilding() && staying.containsAll(each.replicas()));
    }

    /** The replicas that are neither lost nor draining. */
    private static Set<Replica> staying(MetadataImage image) {
        return image.nodes().values().stream()
                .filter(node -> !node.draining())
                .map(Node::replica)
                .collect(Collectors.toSet());
    }

    /** How many partitions could not leave a node if it were drained now: every other living node has them already. */
    public static long bound(MetadataImage image, int node) {
        Placer placer = new Placer(image, NodeReports.NONE);
        return image.partitions().values().stream()
                .filter(partition -> partition.rebuilding() == node
                        || partition.goal().stream().anyMatch(replica -> replica.node() == node))
                .filter(partition -> placer.anotherIgnoringLimits(partition).isEmpty())
                .count();
    }

    /**
     * Refuses a drain that the other nodes' replica limits or disk space would keep from ending. What other draining nodes have yet to hand
     * over is counted in.
     */
    public static void checkCapacityForDrain(MetadataImage image, NodeReports reports, int node) {
        Placer placer = new Placer(image, reports);
        for (Partition partition : image.partitions().values()) {
            Set<Replica> leaving = new HashSet<>(partition.goal());
            leaving.removeIf(replica -> replica.node() != node && !isDraining(image, replica));
            if (leaving.isEmpty()) {
                continue;
            }
            List<Replica> after = placer.replace(partition, leaving);
            Optional<Node> full = after.stream().anyMatch(replica -> replica.node() == node)
                    ? placer.anotherIgnoringLimits(partition.withTargets(after, partition.rebuilding()))
                    : Optional.empty();
            if (full.isPresent()) {
                String topic =
                        image.topic(partition.id().topicUid()).orElseThrow().name();
                throw placer.capacity()
                        .refusal(
                                "node " + node + " cannot be drained because no other node has capacity for partition "
                                        + partition.id().partition() + " of topic " + topic,
                                partition,
                                full.get(),
                                "add a node");
            }
        }
    }

    /**
     * How many partitions lost their replica on a node with the directory that it had before, and will be copied there again: a
     * majority of their replicas is left.
     */
    public static int unfilled(MetadataImage image, int node, Set<GroupId> except) {
        return (int) image.partitions().values().stream()
                .filter(partition -> !except.contains(partition.id()))
                .filter(partition -> partition.replicas().stream()
                                .anyMatch(replica -> replica.node() == node && isLost(image, replica))
                        && partition.goal().stream().anyMatch(replica -> replica.node() == node))
                .filter(partition -> !hasLostMajority(image, partition))
                .count();
    }

    /** Whether so many voters' data directories are gone that the partition cannot elect a leader, whichever nodes run. */
    public static boolean hasLostMajority(MetadataImage image, Partition partition) {
        return partition.replicas().stream()
                        .filter(replica -> !isLost(image, replica))
                        .count()
                <= partition.replicas().size() / 2;
    }

    /** How many replicas a node has given up or lost that are not being copied back yet. */
    public static int absent(MetadataImage image, int node) {
        return (int) absentFrom(image, node).count();
    }

    /** Those of the {@link #absent} replicas that exceed the node's room. */
    public static Stream<ReplicaSize> tooLarge(MetadataImage image, NodeReports reports, int node) {
        CopyRoom room = new CopyRoom(image, reports);
        return absentFrom(image, node)
                .map(partition -> ReplicaSize.newBuilder()
                        .setTopicUid(partition.id().topicUid())
                        .setPartition(partition.id().partition())
                        .setBytes(room.size(partition))
                        .build())
                .filter(replica -> replica.getBytes() >= reports.space(node).roomBytes());
    }

    private static Stream<Partition> absentFrom(MetadataImage image, int node) {
        return image.partitions().values().stream()
                .filter(partition -> (partition.rebuilding() == node && !partition.moving())
                        || partition.goal().stream()
                                .anyMatch(replica -> replica.node() == node && isLost(image, replica)));
    }

    private static void add(List<Move> moves, Partition partition, List<Replica> targets) {
        if (!targets.equals(partition.goal())) {
            moves.add(new Move(partition.id(), targets, partition.rebuilding()));
        }
    }

    /** The nodes that came back with an empty directory and are to get the partition again. */
    private static Stream<Node> refilled(MetadataImage image, Partition partition) {
        return partition.goal().stream()
                .filter(replica -> isLost(image, replica))
                .flatMap(replica -> image.node(replica.node()).stream())
                .filter(node -> node.alive() && !node.draining());
    }

    /** The same nodes with their present directories; other nodes for those that left the cluster. */
    private static List<Replica> renewed(MetadataImage image, Partition partition, Placer placer) {
        refilled(image, partition).forEach(node -> placer.capacity().room().add(partition, node));
        List<Replica> goal = new ArrayList<>();
        Set<Replica> homeless = new HashSet<>();
        for (Replica replica : partition.goal()) {
            Optional<Node> node = image.node(replica.node());
            goal.add(node.map(Node::replica).orElse(replica));
            if (node.isEmpty()) {
                homeless.add(replica);
            }
        }
        Partition renewed = partition.withTargets(goal, partition.rebuilding());
        return homeless.isEmpty() ? goal : placer.replace(renewed, homeless);
    }

    private static List<Replica> drained(MetadataImage image, Partition partition, Placer placer) {
        Set<Replica> leaving = new HashSet<>(partition.replicas());
        leaving.removeIf(replica -> !isDraining(image, replica));
        return placer.replace(partition, leaving);
    }

    /** The leader's node may be alive and lead no more: without a majority nobody does. */
    public static boolean hasMajority(MetadataImage image, Partition partition) {
        long voting = partition.replicas().stream()
                .filter(replica -> isAlive(image, replica.node()) && !isLost(image, replica))
                .count();
        return voting > partition.replicas().size() / 2;
    }

    static boolean proceeds(MetadataImage image, Partition partition) {
        return hasMajority(image, partition)
                && isAlive(image, partition.leader())
                && newcomers(partition).allMatch(replica -> isAlive(image, replica.node()));
    }

    /**
     * Ends the wait for a newcomer that will not arrive: its node is dead and drains, or its copy is damaged and cannot be erased
     * as long as it belongs there. The partition goes on without it if it has no fewer replicas then than now, and {@link
     * Rebuild} sees to the one that is missing. Else it stays where it is, and what has to leave a node sets out anew.
     */
    private static Optional<Move> givenUp(MetadataImage image, Partition partition, NodeReports reports) {
        long now = partition.replicas().stream()
                .filter(replica -> !isLost(image, replica))
                .count();
        if (now == 0) {
            return Optional.empty(); // there is nothing to stay with
        }
        return newcomers(partition)
                .filter(replica -> reports.isDamaged(replica.node(), partition.id())
                        || (isDraining(image, replica) && !isAlive(image, replica.node())))
                .findFirst()
                .map(replica -> partition.targets().size() > now
                        ? new Move(partition.id(), without(replica, partition.targets()), replica.node())
                        : new Move(partition.id(), partition.replicas(), partition.rebuilding()));
    }

    private static Stream<Replica> newcomers(Partition partition) {
        return partition.targets().stream()
                .filter(replica -> !partition.replicas().contains(replica));
    }

    static List<Replica> without(Replica one, List<Replica> replicas) {
        return replicas.stream().filter(replica -> !replica.equals(one)).toList();
    }

    static boolean isAlive(MetadataImage image, int node) {
        return image.node(node).map(Node::alive).orElse(false);
    }

    static boolean isLost(MetadataImage image, Replica replica) {
        return !replica.isVacancy()
                && image.node(replica.node())
                        .map(node -> !node.peer().equals(replica.peer()))
                        .orElse(true);
    }

    /** What a node that is away lacks waits for it: begun now, it would all be copied at once when the node is back. */
    private static boolean isAwaited(MetadataImage image, Partition partition) {
        return partition.goal().stream()
                .filter(replica -> isLost(image, replica))
                .anyMatch(replica -> isAlive(image, replica.node())
                        || isDraining(image, replica)
                        || image.node(replica.node()).isEmpty());
    }

    private static boolean isDraining(MetadataImage image, Replica replica) {
        return image.node(replica.node()).map(Node::draining).orElse(false);
    }
}
