package io.raftmq.broker.request.produce;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.metrics.BrokerCounters;
import io.raftmq.broker.metrics.PartitionCounters;
import io.raftmq.broker.partition.model.held.HeldAccess;
import io.raftmq.broker.partition.result.Cancelled;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.Callers;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.proto.CancelTimerRequest;
import io.raftmq.client.wire.proto.CancelTimerResponse;

/** CANCEL_TIMER: a timed message is never delivered, if it has not been yet. */
final class CancelTimerHandler implements ApiHandler<CancelTimerRequest> {
    private final PartitionLookup partitions;
    private final BrokerCounters counters;

    CancelTimerHandler(PartitionLookup partitions, BrokerCounters counters) {
        this.partitions = partitions;
        this.counters = counters;
    }

    @Override
    public void handle(Call call, CancelTimerRequest request) {
        InvalidRequestException.require(request.getHeldId() > 0, "held_id must be positive");
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        HeldAccess access = Callers.access(call, partitions.image());
        if (partition != null) {
            partition.submit(
                    call,
                    leader -> leader.settle(
                            call,
                            leader.leader().decideCancelTimer(request.getHeldId(), access, leader.nowMs()),
                            cancelled -> answer(cancelled, leader.counted())));
        }
    }

    private CancelTimerResponse answer(Cancelled cancelled, PartitionCounters partition) {
        if (cancelled == Cancelled.NOW) {
            counters.timers().cancelled();
            partition.add(PartitionCounters.Event.TIMER_CANCELLED, 1);
        }
        return CancelTimerResponse.newBuilder().setCancelled(cancelled.isSo()).build();
    }
}
