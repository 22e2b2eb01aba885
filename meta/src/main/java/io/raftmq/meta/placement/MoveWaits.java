package io.raftmq.meta.placement;

import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.QueuedMove;
import io.raftmq.meta.model.Replica;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Tells which moves wait for disk space or for a node. */
public final class MoveWaits {
    private static final int MAX_NAMED = 10;

    private final MetadataImage image;
    private final NodeReports reports;
    private final ReplicaCapacity capacity;
    private final CopyRoom room;

    public MoveWaits(MetadataImage image, NodeReports reports) {
        this.image = image;
        this.reports = reports;
        capacity = new ReplicaCapacity(image, reports);
        room = capacity.room();
    }

    public List<String> reasons() {
        return image.partitions().values().stream()
                .flatMap(partition -> reason(partition).map(why -> name(partition) + " waits: " + why).stream())
                .limit(MAX_NAMED)
                .toList();
    }

    private Optional<String> reason(Partition partition) {
        QueuedMove queued = image.queuedMoves().get(partition.id());
        if (SiteMoves.isDue(image, partition)) {
            return toActiveSite(partition);
        } else if (partition.moving()) {
            return obstacles(partition, partition.targets().stream().map(Replica::node))
                    .findFirst();
        } else if (queued == null) {
            return Optional.empty();
        } else if (!queued.isResize()) {
            return obstacles(partition, queued.to().stream()).findFirst();
        }
        List<Integer> others = image.nodes().values().stream()
                .filter(node -> node.takesReplicas() && !image.sites().isStandby(node) && !partition.touches(node.id()))
                .map(Node::id)
                .toList();
        List<String> obstacles = obstacles(partition, others.stream()).toList();
        int lacking =
                image.topic(partition.id().topicUid()).orElseThrow().config().replicationFactor()
                        - partition.replicas().size();
        return others.size() - obstacles.size() < lacking ? obstacles.stream().findFirst() : Optional.empty();
    }

    private Optional<String> toActiveSite(Partition partition) {
        if (!Repair.hasMajority(image, partition)) {
            return Optional.of("it has no majority");
        }
        List<Node> nodes = image.nodes().values().stream()
                .filter(node -> node.takesReplicas() && !image.sites().isStandby(node))
                .toList();
        List<String> obstacles = nodes.stream()
                .flatMap(node -> capacity.isWithinLimit(partition, node)
                        ? obstacles(partition, Stream.of(node.id()))
                        : Stream.of("node " + node.id() + " is at its replica limit"))
                .toList();
        int factor =
                image.topic(partition.id().topicUid()).orElseThrow().config().replicationFactor();
        return nodes.size() - obstacles.size() < factor ? obstacles.stream().findFirst() : Optional.empty();
    }

    private Stream<String> obstacles(Partition partition, Stream<Integer> nodes) {
        return nodes.flatMap(id -> image.node(id).stream())
                .filter(node -> !node.alive() || lacksRoom(partition, node))
                .map(node -> node.alive() ? room.shortfall(partition, node) : "node " + node.id() + " is down");
    }

    private boolean lacksRoom(Partition partition, Node node) {
        return !partition.replicas().contains(node.replica())
                && (partition.moving()
                        ? reports.space(node.id()).roomBytes() <= room.missing(partition, node.id())
                        : !room.fits(partition, node));
    }

    private String name(Partition partition) {
        return "partition " + partition.id().partition() + " of topic "
                + image.topic(partition.id().topicUid()).orElseThrow().name();
    }
}
