package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.metrics.StoryCounters;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.story.RedeliveryId;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.proto.RedeliverRequest;
import io.raftmq.client.wire.proto.RedeliverResponse;

/** REDELIVER: one message comes to one group once more; answered once that is committed. */
final class RedeliverHandler implements ApiHandler<RedeliverRequest> {
    private final PartitionLookup partitions;
    private final StoryCounters counters;

    RedeliverHandler(PartitionLookup partitions, StoryCounters counters) {
        this.partitions = partitions;
        this.counters = counters;
    }

    @Override
    public void handle(Call call, RedeliverRequest request) {
        InvalidRequestException.require(
                !DeadLetterNames.isReader(request.getGroup()), "a group name must not contain a slash");
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition != null) {
            RedeliveryId id = new RedeliveryId(request.getIdHigh(), request.getIdLow());
            partition.submit(call, leader -> {
                Decision<Boolean> decision =
                        leader.leader().decideRedeliver(request.getGroup(), request.getOffset(), id, leader.nowMs());
                if (decision instanceof Decision.Refused<Boolean>) {
                    counters.refused();
                }
                leader.settle(call, decision, offered -> {
                    if (offered) {
                        counters.redelivered();
                    }
                    return RedeliverResponse.newBuilder().setOffered(offered).build();
                });
            });
        }
    }
}
