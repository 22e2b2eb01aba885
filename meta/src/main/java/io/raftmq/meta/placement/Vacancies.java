package io.raftmq.meta.placement;

import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds nodes for the replicas that a recovery left without one ({@link Replica#vacancy}). */
public final class Vacancies {
    private Vacancies() {}

    /**
     * The moves to begin now.
     *
     * @param atATime no move begins while so many partitions are being copied to live nodes
     */
    public static List<Repair.Move> moves(MetadataImage image, NodeReports reports, int atATime) {
        List<Partition> open = new ArrayList<>();
        int copying = 0;
        for (Partition partition : image.partitions().values()) {
            if (!partition.moving()) {
                continue;
            }
            if (isBeingCopied(image, partition)) {
                copying++;
            } else if (partition.targets().stream().anyMatch(Replica::isVacancy)) {
                open.add(partition);
            }
        }
        if (open.isEmpty() || copying >= atATime) {
            return List.of();
        }
        Placer placer = new Placer(image, reports);
        return open.stream()
                .filter(placer::hasAnother)
                .limit(atATime - copying)
                .map(partition -> filled(partition, placer))
                .toList();
    }

    private static Repair.Move filled(Partition partition, Placer placer) {
        Set<Replica> vacancies = new HashSet<>(partition.targets());
        vacancies.removeIf(replica -> !replica.isVacancy());
        return new Repair.Move(partition.id(), placer.replace(partition, vacancies), partition.rebuilding());
    }

    private static boolean isBeingCopied(MetadataImage image, Partition partition) {
        return isAlive(image, partition.leader())
                && partition.targets().stream()
                        .anyMatch(target -> !partition.replicas().contains(target) && isAlive(image, target.node()));
    }

    private static boolean isAlive(MetadataImage image, int node) {
        return image.node(node).map(Node::alive).orElse(false);
    }
}
