package io.raftmq.client.admin;

import io.raftmq.client.MoveProgress;
import io.raftmq.client.RebalancePlan;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.PlanRebalanceRequest;
import io.raftmq.client.wire.proto.PlanRebalanceResponse;
import io.raftmq.client.wire.proto.RebalanceRequest;
import java.util.List;

/** Rebalancing, which the cluster carries out in the background. Thread-safe. */
final class MoveCalls {
    private final MetadataCalls calls;

    MoveCalls(MetadataCalls calls) {
        this.calls = calls;
    }

    RebalancePlan plan() {
        PlanRebalanceResponse plan = ask(false);
        return new RebalancePlan(
                plan.getMovesList().stream()
                        .map(move -> new RebalancePlan.Move(
                                move.getTopic(),
                                move.getTopicUid(),
                                move.getPartition(),
                                List.copyOf(move.getFromList()),
                                List.copyOf(move.getToList())))
                        .toList(),
                plan.getNodesList().stream()
                        .map(node -> new RebalancePlan.NodeLoad(
                                node.getNodeId(),
                                node.getRack(),
                                node.getReplicas(),
                                node.getReplicasAfter(),
                                node.getLeaders(),
                                node.getLeadersAfter()))
                        .toList(),
                plan.getSkipped());
    }

    void queue(List<RebalancePlan.Move> moves, int maxConcurrent) {
        RebalanceRequest.Builder request = RebalanceRequest.newBuilder().setMaxConcurrent(maxConcurrent);
        moves.forEach(move -> request.addMovesBuilder()
                .setTopicUid(move.topicUid())
                .setPartition(move.partition())
                .addAllFrom(move.from())
                .addAllTo(move.to()));
        calls.call(ApiKey.REBALANCE, request.build());
    }

    MoveProgress progress() {
        PlanRebalanceResponse answer = ask(true);
        return new MoveProgress(answer.getQueued(), answer.getMoving(), List.copyOf(answer.getWaitingList()));
    }

    private PlanRebalanceResponse ask(boolean progressOnly) {
        return calls.call(
                ApiKey.PLAN_REBALANCE,
                PlanRebalanceRequest.newBuilder().setProgressOnly(progressOnly).build());
    }
}
