package io.raftmq.meta.state;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.PlanRebalanceRequest;
import io.raftmq.client.wire.proto.PlanRebalanceResponse;
import io.raftmq.client.wire.proto.RebalanceMove;
import io.raftmq.client.wire.proto.RebalanceRequest;
import io.raftmq.client.wire.proto.RebalanceResponse;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.QueuedMove;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.model.TopicConfig;
import io.raftmq.meta.placement.MoveQueue;
import io.raftmq.meta.placement.MoveWaits;
import io.raftmq.meta.placement.NodeReports;
import io.raftmq.meta.placement.Placer;
import io.raftmq.meta.placement.Rebalancer;
import io.raftmq.meta.placement.ReplicaCapacity;
import io.raftmq.meta.placement.SiteMoves;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.proto.MovesQueued;
import io.raftmq.meta.proto.QueuedMoveValue;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.record.QueuedMoveValues;
import io.raftmq.store.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Decides about the queue of moves, which a rebalance, a site switch and a change of the replication factor fill. */
final class MoveQueueRules {
    private static final int MAX_MOVES = 10_000;
    private static final int MAX_CONCURRENT = 64;
    private static final int RESIZES_AT_A_TIME = 16;

    private MoveQueueRules() {}

    static Decision plan(PlanRebalanceRequest request, MetadataImage image, NodeReports reports) {
        Bounds.level("rebalancing", FeatureLevel.LIVE_CHANGES, image);
        List<GroupId> moving = image.partitions().values().stream()
                .filter(Partition::moving)
                .map(Partition::id)
                .toList();
        long begun = moving.stream().filter(image.queuedMoves()::containsKey).count();
        PlanRebalanceResponse.Builder answer = PlanRebalanceResponse.newBuilder()
                .setMoving(moving.size())
                .addAllWaiting(new MoveWaits(image, reports).reasons())
                .setQueued(image.queuedMoves().size() - (int) begun);
        if (!request.getProgressOnly()) {
            SiteRules.checkNoSwitch("a rebalance cannot be planned", image);
            new Rebalancer(image, reports).plan(MAX_MOVES, answer);
        }
        return Decision.unchanged(answer.build());
    }

    /** A move that no longer fits its partition is accepted, since the request may be a retry, and is dropped later. */
    static Decision rebalance(RebalanceRequest request, MetadataImage image, NodeReports reports) {
        Bounds.level("rebalancing", FeatureLevel.LIVE_CHANGES, image);
        Bounds.atMost("moves", request.getMovesCount(), MAX_MOVES);
        Bounds.range("the number of concurrent moves", request.getMaxConcurrent(), 1, MAX_CONCURRENT);
        MovesQueued.Builder change = MovesQueued.newBuilder();
        image.queuedMoves().values().stream()
                .filter(move -> !move.isResize())
                .forEach(move -> change.addRemoved(QueuedMoveValues.key(move.id())));
        ReplicaCapacity capacity = new ReplicaCapacity(image, reports);
        for (RebalanceMove move : request.getMovesList()) {
            Bounds.check(move.getTopicUid() > 0 && move.getPartition() >= 0, "a move names no partition");
            Bounds.range("the number of replicas", move.getToCount(), 1, TopicConfig.MAX_REPLICATION);
            Bounds.check(
                    move.getToCount() == move.getFromCount()
                            && Set.copyOf(move.getToList()).size() == move.getToCount(),
                    "a move must lead to as many different nodes as the partition has replicas");
            SiteRules.checkNoSwitch("a rebalance cannot begin", image);
            move.getToList().forEach(node -> SiteRules.checkMayVote(node, image));
            GroupId id = new GroupId(move.getTopicUid(), move.getPartition());
            QueuedMove queued = image.queuedMoves().get(id);
            if (image.partitions().containsKey(id) && (queued == null || !queued.isResize())) {
                move.getToList().stream()
                        .flatMap(node -> image.node(node).stream())
                        .forEach(node -> capacity.reserveRoom(
                                "the rebalance cannot begin",
                                image.partition(id).orElseThrow(),
                                node));
                change.addAdded(QueuedMoveValues.of(
                        new QueuedMove(id, move.getFromList(), move.getToList(), request.getMaxConcurrent())));
            }
        }
        return new Decision(records(change), after -> RebalanceResponse.getDefaultInstance());
    }

    /** Queues each partition of the topic that does not have that many replicas, or may not when its move has ended. */
    static List<MetaRecord> resize(Topic topic, int factor, MetadataImage image, NodeReports reports) {
        Bounds.level("changing the replication factor", FeatureLevel.LIVE_CHANGES, image);
        Bounds.range("replication_factor", factor, 1, TopicConfig.MAX_REPLICATION);
        Placer placer = new Placer(image, reports);
        String refusal = "topic " + topic.name() + " cannot have " + factor + " replicas";
        MovesQueued.Builder change = MovesQueued.newBuilder();
        for (Partition partition : image.partitionsOf(topic)) {
            if (partition.isOffline()) {
                continue;
            }
            boolean lacksNodes = SiteMoves.isDue(image, partition)
                    ? factor > placer.alive()
                    : partition.goal().size() < factor
                            && !partition.isRebuilding()
                            && placer.growOrRefuse(partition, factor, refusal).isEmpty();
            if (lacksNodes) {
                throw new MetaException(
                        ErrorCode.INVALID_PLACEMENT,
                        refusal
                                + ": too few nodes are alive, not draining and below their replica limit; add nodes, or request fewer replicas");
            }
            if (partition.replicas().size() != factor || partition.moving() || partition.isRebuilding()) {
                change.addAdded(toFactor(partition));
            }
        }
        return records(change);
    }

    /** Queues the partitions that have yet to leave the standby site. Cancelling a rebalance leaves these entries alone. */
    static List<MetaRecord> toActiveSite(MetadataImage image) {
        MovesQueued.Builder change = MovesQueued.newBuilder();
        for (Partition partition : image.partitions().values()) {
            QueuedMove queued = image.queuedMoves().get(partition.id());
            if ((queued == null || !queued.isResize()) && SiteMoves.isDue(image, partition)) {
                change.addAdded(toFactor(partition));
            }
        }
        return records(change);
    }

    private static QueuedMoveValue toFactor(Partition partition) {
        return QueuedMoveValues.of(new QueuedMove(partition.id(), List.of(), List.of(), RESIZES_AT_A_TIME));
    }

    /** Begins the queued moves whose turn it is. */
    static List<MetaRecord> due(MetadataImage image, NodeReports reports) {
        MoveQueue.Round round = MoveQueue.next(image, reports);
        MovesQueued.Builder change = MovesQueued.newBuilder();
        round.dequeued().forEach(id -> change.addRemoved(QueuedMoveValues.key(id)));
        List<MetaRecord> records = new ArrayList<>(records(change));
        round.begun()
                .forEach(move -> records.add(PartitionRules.targeted(move.group(), move.targets(), move.rebuilding())
                        .build()));
        return records;
    }

    private static List<MetaRecord> records(MovesQueued.Builder change) {
        return change.getAddedCount() + change.getRemovedCount() == 0
                ? List.of()
                : List.of(MetaRecord.newBuilder().setMovesQueued(change).build());
    }
}
