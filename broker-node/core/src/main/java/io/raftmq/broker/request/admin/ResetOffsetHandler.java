package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.GroupNames;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.ResetOffsetRequest;
import io.raftmq.client.wire.proto.ResetOffsetResponse;
import io.raftmq.meta.model.ConsumerGroup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** RESET_OFFSET: moves a group to another offset; in the mode the group is registered with, else queue-bound. */
final class ResetOffsetHandler implements ApiHandler<ResetOffsetRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(ResetOffsetHandler.class);

    private final PartitionLookup partitions;

    ResetOffsetHandler(PartitionLookup partitions) {
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call, ResetOffsetRequest request) {
        GroupNames.inPartition(request.getGroup(), ""); // refuses what no group is called
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition == null) {
            return;
        }
        if (request.hasLiteTopic()) {
            DescribeLiteHandler.requireHome(partitions.image(), partition.id(), request.getLiteTopic());
        }
        GroupMode mode = partitions
                .image()
                .group(request.getGroup())
                .map(ConsumerGroup::mode)
                .orElse(GroupMode.QUEUE_BOUND);
        if (mode == GroupMode.BROADCAST
                && partitions
                        .image()
                        .group(request.getGroup())
                        .filter(ConsumerGroup::classic)
                        .isPresent()) {
            call.fail(
                    ErrorCode.WRONG_GROUP_MODE,
                    "group " + request.getGroup()
                            + " is a broadcast group of RocketMQ clients, which keep their offsets in local files");
            return;
        }
        long version = partitions.subscriptionVersion(request.getGroup());
        partition.submit(call, leader -> {
            if (leader.isRidOfDeleted(call, request.getGroup(), partitions.image())) {
                leader.settle(
                        call, leader.leader().decideResetOffset(request, mode, version, leader.nowMs()), offset -> {
                            LOG.info(
                                    "consumer group {} reset to offset {} in {}{}",
                                    request.getGroup(),
                                    offset,
                                    request.hasLiteTopic() ? "lite topic " + request.getLiteTopic() + " of " : "",
                                    partitions.describe(request.getTopicUid(), request.getPartition()));
                            return ResetOffsetResponse.newBuilder()
                                    .setOffset(offset)
                                    .build();
                        });
            }
        });
    }
}
