package io.raftmq.meta.placement;

import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import io.raftmq.store.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Makes damaged replicas anew. A replica that contradicts itself may have forgotten votes and entries it answered for, so
 * it must be out of the committed voters before it may begin as an empty one:
 *
 * <pre>
 * {A, B, C}, C damaged --> targets {A, B}, rebuilding C --> {A, B}, C erases --> targets {A, B, C} --> {A, B, C}
 * </pre>
 *
 * A node that is being emptied, or has left the cluster, does not come back: another takes its place.
 *
 * <p>Where a partition stands on this way is in its metadata, so any metadata leader can go on. A copy that was damaged on its
 * way to a partition never voted, and is {@link Repair}'s.
 */
public final class Rebuild {
    /** Partition {@code group} should move to {@code targets}; {@code rebuilding} as in {@link Partition}. */
    public record Step(GroupId group, List<Replica> targets, int rebuilding) {}

    private Rebuild() {}

    /**
     * The steps to take now.
     *
     * @param atATime at most so many partitions are on their way, so that a node that lost much does not copy everything
     *     at once
     */
    public static List<Step> steps(MetadataImage image, NodeReports reports, int atATime) {
        List<Step> steps = new ArrayList<>();
        List<Step> begun = new ArrayList<>();
        List<Partition> out = new ArrayList<>();
        int underway = 0;
        for (Partition partition : image.partitions().values()) {
            if (partition.isRebuilding()) {
                // One that waits for a dead node or for room must not keep others from being rebuilt.
                underway += partition.moving() || isAlive(image, partition.rebuilding()) ? 1 : 0;
                if (mayComeBack(image, partition, reports) || needsAnotherNode(image, partition)) {
                    out.add(partition);
                }
            } else if (!partition.moving() && hasDamage(partition, reports)) {
                isLeftOut(image, partition, reports).ifPresent(begun::add);
            }
        }
        if (!out.isEmpty()) {
            Placer placer = new Placer(image, reports); // one for all, so that together they keep to the limits
            for (Partition partition : out) {
                boolean returns = mayComeBack(image, partition, reports);
                Optional<Step> step = returns ? comesBack(image, partition, placer) : replaced(partition, placer);
                step.ifPresent(steps::add);
                underway -= returns && step.isEmpty() ? 1 : 0;
            }
        }
        begun.stream().limit(Math.max(0, atATime - underway)).forEach(steps::add);
        return steps;
    }

    /** Asked of every partition at each tick, so it allocates nothing. */
    private static boolean hasDamage(Partition partition, NodeReports reports) {
        for (int i = 0; i < partition.replicas().size(); i++) {
            if (reports.isDamaged(partition.replicas().get(i).node(), partition.id())) {
                return true;
            }
        }
        return false;
    }

    /** Leaves out the damaged replica, if it is the only one, its node is there to take it back, and those that remain are a majority. */
    private static Optional<Step> isLeftOut(MetadataImage image, Partition partition, NodeReports reports) {
        List<Replica> healthy = partition.replicas().stream()
                .filter(replica -> !reports.isDamaged(replica.node(), partition.id()))
                .toList();
        int all = partition.replicas().size();
        boolean able = healthy.size() == all - 1
                && healthy.size() > all / 2
                && partition.replicas().stream().allMatch(replica -> isAlive(image, replica.node()))
                && healthy.stream().anyMatch(replica -> replica.node() == partition.leader());
        return able ? Optional.of(new Step(partition.id(), healthy, damaged(partition, healthy))) : Optional.empty();
    }

    private static int damaged(Partition partition, List<Replica> healthy) {
        return partition.replicas().stream()
                .filter(replica -> !healthy.contains(replica))
                .findFirst()
                .orElseThrow()
                .node();
    }

    /** Whether the node is rid of what it had, and the leader has been heard, which tells how much there is to copy. */
    private static boolean mayComeBack(MetadataImage image, Partition partition, NodeReports reports) {
        int node = partition.rebuilding();
        return isOut(partition, node)
                && !isLeaving(image, node)
                && isAlive(image, node)
                && reports.isRidOf(node, partition.id())
                && (!reports.space(node).isKnown() || reports.isRidOf(partition.leader(), partition.id()));
    }

    /** Takes the node in again, with whatever directory it has now. If it has no room: another node, or none until there is room. */
    private static Optional<Step> comesBack(MetadataImage image, Partition partition, Placer placer) {
        Node node = image.node(partition.rebuilding()).orElseThrow();
        if (placer.capacity().fits(partition, node)) {
            placer.capacity().add(partition, node);
            return Optional.of(new Step(partition.id(), with(partition, node.replica()), Replica.UNKNOWN_NODE));
        }
        int factor =
                image.topic(partition.id().topicUid()).orElseThrow().config().replicationFactor();
        return partition.replicas().size() < factor
                ? replaced(partition, placer)
                : Optional.of(new Step(partition.id(), partition.replicas(), Replica.UNKNOWN_NODE));
    }

    /** Another node for one that will not come back, or that a drain of an earlier version has put in a third one's place. */
    private static boolean needsAnotherNode(MetadataImage image, Partition partition) {
        int node = partition.rebuilding();
        return !partition.moving() && (!isOut(partition, node) || isLeaving(image, node));
    }

    private static Optional<Step> replaced(Partition partition, Placer placer) {
        return placer.oneMore(partition)
                .map(another -> new Step(partition.id(), with(partition, another), Replica.UNKNOWN_NODE));
    }

    private static boolean isOut(Partition partition, int node) {
        return !partition.moving() && partition.replicas().stream().noneMatch(replica -> replica.node() == node);
    }

    private static boolean isLeaving(MetadataImage image, int node) {
        return image.node(node).map(Node::draining).orElse(true);
    }

    private static List<Replica> with(Partition partition, Replica another) {
        List<Replica> targets = new ArrayList<>(partition.replicas());
        targets.add(another);
        return targets;
    }

    private static boolean isAlive(MetadataImage image, int node) {
        return image.node(node).map(Node::alive).orElse(false);
    }
}
