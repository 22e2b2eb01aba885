package io.raftmq.broker.request.consume;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.partition.decide.classic.ClassicDecider;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.GroupNames;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.ClassicQueueResponse;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;

/** CLASSIC_QUEUE: the offset and the lock of a group of RocketMQ clients. */
final class ClassicQueueHandler implements ApiHandler<ClassicQueueRequest> {
    private final PartitionLookup partitions;

    ClassicQueueHandler(PartitionLookup partitions) {
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call, ClassicQueueRequest request) {
        requireClassic(partitions.image(), request.getGroup());
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition == null) {
            return;
        }
        // A deposed leader must neither renew a lock nor tell a consumer where to start.
        if (request.getAction() == ClassicAction.CLASSIC_QUERY || request.getAction() == ClassicAction.CLASSIC_LOCK) {
            partition.submitAfterReadBarrier(call, leader -> decide(call, request, leader));
        } else {
            partition.submit(call, leader -> decide(call, request, leader));
        }
    }

    static void requireClassic(MetadataImage image, String group) {
        GroupNames.inPartition(group, ""); // refuses what no group is called
        InvalidRequestException.require(
                image.featureLevel() >= FeatureLevel.CLASSIC_GROUPS,
                "groups of RocketMQ clients need feature level " + FeatureLevel.CLASSIC_GROUPS);
        if (!image.group(group).map(ConsumerGroup::classic).orElse(true)) {
            throw new InvalidRequestException(
                    ErrorCode.WRONG_GROUP_MODE,
                    "group " + group
                            + " is used by native, gRPC or HTTP consumers: once they have stopped, a classic consumer"
                            + " can continue it");
        }
    }

    private void decide(Call call, ClassicQueueRequest request, LeaderContext leader) {
        if (!leader.isRidOfDeleted(call, request.getGroup(), partitions.image())) {
            return;
        }
        ClassicQueueResponse.Builder response = ClassicQueueResponse.newBuilder()
                .setLogStartOffset(leader.machine().logStartOffset())
                .setEndOffset(leader.machine().endOffset())
                .setRetainedBytes(leader.machine().retainedBytes());
        long version = partitions.subscriptionVersion(request.getGroup());
        var classic = leader.leader().classic();
        leader.settle(call, classic.decide(request, version, leader.classicNow()), queue -> {
            classic.reusedFrom(request.getClientId(), queue, leader.nowMs()).ifPresent(response::setReusedFrom);
            return response.setOffset(queue.offset())
                    .setResetPending(queue.resetPending())
                    .setLockHolder(queue.holder())
                    .setNeedsClientId(ClassicDecider.needsClientId(request, queue, leader.nowMs()))
                    .setDeferred(leader.leader().deferredOffsets().contains(request.getGroup()))
                    .setDoubted(classic.isDoubted(request, queue, leader.nowMs()))
                    .build();
        });
    }
}
