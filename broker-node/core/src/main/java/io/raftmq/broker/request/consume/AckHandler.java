package io.raftmq.broker.request.consume;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.GroupFilters;
import io.raftmq.broker.request.common.GroupNames;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.proto.AckRequest;
import io.raftmq.client.wire.proto.AckResponse;

/** ACK: the named messages are done; answered once that is committed. */
final class AckHandler implements ApiHandler<AckRequest> {
    private final PartitionLookup partitions;
    private final GroupFilters filters;

    AckHandler(PartitionLookup partitions, GroupFilters filters) {
        this.partitions = partitions;
        this.filters = filters;
    }

    @Override
    public void handle(Call call, AckRequest asked) {
        AckRequest request = asked.toBuilder()
                .setGroup(GroupNames.inPartition(asked.getGroup(), asked.getDeadLettersOf()))
                .build();
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition != null) {
            partition.submit(call, leader -> {
                boolean hadLanes = leader.leader().hasLanes(request.getGroup());
                leader.settleEach(
                        call,
                        filters.has(asked)
                                ? leader.leader().decideAckOfFiltered(request, leader.nowMs())
                                : leader.leader().decideAck(request, leader.nowMs()),
                        code -> code != 0,
                        results ->
                                AckResponse.newBuilder().addAllResults(results).build());
                if (hadLanes) {
                    leader.retryPolls(); // what the ack frees is leased in its entry, which saves a commit
                }
            });
        }
    }
}
