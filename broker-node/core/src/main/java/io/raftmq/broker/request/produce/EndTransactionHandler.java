package io.raftmq.broker.request.produce;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.metrics.TransactionCounters;
import io.raftmq.broker.partition.model.held.HeldAccess;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.Callers;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.proto.EndTransactionRequest;
import io.raftmq.client.wire.proto.EndTransactionResponse;

/** END_TRANSACTION: commits or rolls back half messages; answered once that is committed. */
final class EndTransactionHandler implements ApiHandler<EndTransactionRequest> {
    private final PartitionLookup partitions;
    private final TransactionCounters counters;

    EndTransactionHandler(PartitionLookup partitions, TransactionCounters counters) {
        this.partitions = partitions;
        this.counters = counters;
    }

    @Override
    public void handle(Call call, EndTransactionRequest request) {
        HeldAccess access = Callers.access(call, partitions.image());
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition != null) {
            partition.submit(
                    call,
                    leader -> leader.settleEach(
                            call,
                            leader.leader().decideEnd(request, access, leader.nowMs()),
                            ended -> ended.getError() != 0,
                            results -> {
                                counters.ended(request, results, leader.counted());
                                return EndTransactionResponse.newBuilder()
                                        .addAllResults(results)
                                        .build();
                            }));
        }
    }
}
