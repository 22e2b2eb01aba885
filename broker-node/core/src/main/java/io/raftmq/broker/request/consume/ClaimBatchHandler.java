package io.raftmq.broker.request.consume;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.metrics.ClaimCounters;
import io.raftmq.broker.partition.model.claim.ClaimRules.Verdict;
import io.raftmq.broker.partition.result.ClaimAnswer;
import io.raftmq.broker.partition.result.ClaimBatchAnswer;
import io.raftmq.broker.replica.disk.SendGate;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClaimBatchRequest;
import io.raftmq.client.wire.proto.ClaimBatchResponse;
import io.raftmq.client.wire.proto.ClaimRequest;
import io.raftmq.client.wire.proto.SettleClaimRequest;
import java.util.stream.Stream;

/** CLAIM_BATCH: settles and takes many claims of one partition; answered once all of that is committed. */
final class ClaimBatchHandler implements ApiHandler<ClaimBatchRequest> {
    private final PartitionLookup partitions;
    private final SendGate gate;
    private final ClaimCounters counters;

    ClaimBatchHandler(PartitionLookup partitions, SendGate gate, ClaimCounters counters) {
        this.partitions = partitions;
        this.gate = gate;
        this.counters = counters;
    }

    @Override
    public void handle(Call call, ClaimBatchRequest request) {
        Stream<String> keys = Stream.concat(
                request.getSettlementsList().stream().map(SettleClaimRequest::getKey),
                request.getClaimsList().stream().map(ClaimRequest::getKey));
        PartitionRuntime partition =
                partitions.findClaims(call, request.getTopicUid(), request.getPartition(), request.getGroup(), keys);
        if (partition != null) {
            long stateLimit = gate.stateLimit(partition.group());
            partition.submit(call, leader -> {
                leader.leader().room().limit(stateLimit);
                leader.settle(
                        call,
                        leader.leader().decideClaimBatch(request, leader.nowMs()),
                        answer -> response(request, answer));
            });
        }
    }

    private ClaimBatchResponse response(ClaimBatchRequest request, ClaimBatchAnswer answer) {
        ClaimBatchResponse.Builder response = ClaimBatchResponse.newBuilder();
        for (int i = 0; i < answer.settled().size(); i++) {
            if (answer.settled().get(i)) {
                counters.settled(request.getSettlements(i).getAction());
                response.addSettlements(0);
            } else {
                counters.lost();
                response.addSettlements(ErrorCode.CLAIM_LOST.id());
            }
        }
        for (ClaimAnswer claim : answer.claims()) {
            // Any other result is counted with the single request that follows it.
            if (claim.verdict() != null && claim.verdict() != Verdict.IN_PROGRESS) {
                counters.claimed(claim.verdict());
            }
            response.addClaims(ClaimHandler.response(claim));
        }
        return response.build();
    }
}
