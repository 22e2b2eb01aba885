package io.raftmq.meta.placement;

import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.QueuedMove;
import io.raftmq.meta.model.Replica;
import io.raftmq.store.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the queued moves that can begin. A move waits while its partition is moving or has no leader, and while a node that it
 * relies on is down, so it never trades a working replica for one that does not work.
 */
public final class MoveQueue {
    /** Bounds one metadata entry: a change of the preferred leader copies nothing and so takes no turn. */
    private static final int MAX_PER_ROUND = 500;

    /** The moves to begin now, and the entries that are done with. */
    public record Round(List<Repair.Move> begun, List<GroupId> dequeued) {}

    private final MetadataImage image;
    private final NodeReports reports;
    private final Placer placer;
    private final Round round = new Round(new ArrayList<>(), new ArrayList<>());
    private long moving;

    private MoveQueue(MetadataImage image, NodeReports reports) {
        this.image = image;
        this.reports = reports;
        placer = new Placer(image, reports);
        moving = image.partitions().values().stream()
                .filter(partition -> partition.moving() && Repair.proceeds(image, partition))
                .count();
    }

    public static Round next(MetadataImage image, NodeReports reports) {
        MoveQueue queue = new MoveQueue(image, reports);
        for (QueuedMove move : image.queuedMoves().values()) {
            Partition partition = image.partition(move.id()).orElseThrow();
            if (queue.round.begun().size() >= MAX_PER_ROUND) {
                break;
            } else if (SiteMoves.isDue(image, partition)) {
                queue.changeSite(move, partition);
                continue;
            } else if (partition.moving() || partition.isRebuilding()) {
                continue;
            }
            if (move.isResize()) {
                queue.resize(move, partition);
            } else {
                queue.rebalance(move, partition);
            }
        }
        return queue.round;
    }

    /** Replaces any move within or to the standby site. After a switch back, voters that have not left yet simply stay. */
    private void changeSite(QueuedMove move, Partition partition) {
        if (!SiteMoves.anyInStandbySite(image, partition.replicas())) {
            begin(partition, partition.replicas(), false);
        } else if (moving < move.maxConcurrent() || (partition.moving() && Repair.proceeds(image, partition))) {
            SiteMoves.targets(image, partition, placer).ifPresent(targets -> {
                begin(partition, targets, true);
                round.dequeued().add(move.id());
            });
        }
    }

    /** The entry stays until the factor is reached: a move may be given up, or the factor changed again. */
    private void resize(QueuedMove move, Partition partition) {
        int factor = image.topic(move.id().topicUid()).orElseThrow().config().replicationFactor();
        if (partition.replicas().size() == factor || partition.isOffline()) {
            round.dequeued().add(move.id());
            return;
        } else if (moving >= move.maxConcurrent() || !Repair.proceeds(image, partition)) {
            return;
        }
        if (partition.replicas().size() < factor) {
            placer.grow(partition, factor).ifPresent(targets -> begin(partition, targets, true));
            return;
        }
        List<Node> healthy = partition.replicas().stream()
                .filter(replica -> !Repair.isLost(image, replica))
                .map(replica -> image.node(replica.node()).orElseThrow())
                .filter(node -> node.takesReplicas() && isHealthy(node, partition))
                .toList();
        if (healthy.size() >= factor) {
            begin(partition, placer.shrink(partition, factor, healthy), true);
        }
    }

    private void rebalance(QueuedMove move, Partition partition) {
        Set<Integer> now = partition.replicas().stream().map(Replica::node).collect(Collectors.toSet());
        boolean copies = !now.containsAll(move.to());
        List<Node> targets = move.to().stream()
                .flatMap(id -> image.node(id).stream())
                .filter(node -> node.takesReplicas() && !image.sites().isStandby(node))
                .toList();
        if (!now.equals(Set.copyOf(move.from()))
                || targets.size() < move.to().size()
                || !targets.stream().allMatch(node -> placer.capacity().isWithinLimit(partition, node))) {
            round.dequeued().add(move.id()); // the plan is outdated
        } else if ((!copies || moving < move.maxConcurrent())
                && Repair.proceeds(image, partition)
                && partition.replicas().stream().noneMatch(replica -> Repair.isLost(image, replica))
                && targets.stream()
                        .allMatch(node ->
                                isHealthy(node, partition) && placer.capacity().fits(partition, node))) {
            targets.forEach(node -> placer.capacity().add(partition, node));
            begin(partition, targets.stream().map(Node::replica).toList(), copies);
            round.dequeued().add(move.id());
        }
    }

    private boolean isHealthy(Node node, Partition partition) {
        return node.alive() && reports.isRidOf(node.id(), partition.id());
    }

    private void begin(Partition partition, List<Replica> targets, boolean takesTurn) {
        round.begun().add(new Repair.Move(partition.id(), targets, Replica.UNKNOWN_NODE));
        moving += takesTurn ? 1 : 0;
    }
}
