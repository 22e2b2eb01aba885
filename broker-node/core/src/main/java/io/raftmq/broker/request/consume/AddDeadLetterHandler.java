package io.raftmq.broker.request.consume;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.GroupNames;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AddDeadLetterRequest;
import io.raftmq.client.wire.proto.AddDeadLetterResponse;
import io.raftmq.meta.record.FeatureLevel;

/** ADD_DEAD_LETTER: the owner of a partition moves a message to its group's dead letter queue. */
final class AddDeadLetterHandler implements ApiHandler<AddDeadLetterRequest> {
    private final PartitionLookup partitions;

    AddDeadLetterHandler(PartitionLookup partitions) {
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call, AddDeadLetterRequest request) {
        GroupNames.inPartition(request.getGroup(), ""); // refuses invalid names
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition == null) {
            return;
        }
        if (partitions.image().featureLevel() < FeatureLevel.OWNER_DEAD_LETTERS) {
            call.fail(
                    ErrorCode.FEATURE_LEVEL,
                    "dead letters of queue-bound and exclusive groups need feature level "
                            + FeatureLevel.OWNER_DEAD_LETTERS + "; raise it once all nodes are upgraded");
            return;
        }
        partition.submit(call, leader -> {
            if (leader.isRidOfDeleted(call, request.getGroup(), partitions.image())) {
                leader.settle(
                        call,
                        leader.leader().decideAddDeadLetter(request, leader.nowMs()),
                        added -> AddDeadLetterResponse.getDefaultInstance());
            }
        });
    }
}
