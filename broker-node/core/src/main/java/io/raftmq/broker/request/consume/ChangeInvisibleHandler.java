package io.raftmq.broker.request.consume;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.GroupNames;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.proto.AckRun;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import io.raftmq.client.wire.proto.ChangeInvisibleResponse;

/** CHANGE_INVISIBLE: renews leases, or gives them up for a later attempt. A renewed lease keeps its id. */
final class ChangeInvisibleHandler implements ApiHandler<ChangeInvisibleRequest> {
    private final PartitionLookup partitions;

    ChangeInvisibleHandler(PartitionLookup partitions) {
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call, ChangeInvisibleRequest asked) {
        ChangeInvisibleRequest request = asked.toBuilder()
                .setGroup(GroupNames.inPartition(asked.getGroup(), asked.getDeadLettersOf()))
                .build();
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition != null) {
            partition.submit(
                    call,
                    leader -> leader.settleEach(
                            call,
                            leader.leader().decideChangeInvisible(request, leader.nowMs()),
                            code -> code != 0,
                            results -> ChangeInvisibleResponse.newBuilder()
                                    .addAllResults(results)
                                    .addAllLeaseIds(request.getRunsList().stream()
                                            .map(AckRun::getLeaseId)
                                            .toList())
                                    .build()));
        }
    }
}
