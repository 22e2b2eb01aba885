package io.raftmq.broker.request.consume;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.GroupFilters;
import io.raftmq.broker.request.common.GroupNames;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.KeyedPartition;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.client.wire.proto.SyncLiteRequest;
import io.raftmq.meta.model.LiteBinding;
import io.raftmq.meta.model.MetadataImage;

/** SYNC_LITE: changes a member's subscriptions to the lite topics of one partition. */
final class SyncLiteHandler implements ApiHandler<SyncLiteRequest> {
    private final PartitionLookup partitions;
    private final GroupFilters filters;

    SyncLiteHandler(PartitionLookup partitions, GroupFilters filters) {
        this.partitions = partitions;
        this.filters = filters;
    }

    @Override
    public void handle(Call call, SyncLiteRequest request) {
        // It is allowed where the member's start probe would be.
        ReceiveRequest probe = ReceiveRequest.newBuilder()
                .setGroup(GroupNames.inPartition(request.getGroup(), ""))
                .setTopicUid(request.getTopicUid())
                .setSubscriptionVersion(request.getSubscriptionVersion())
                .setWatch(true)
                .setLite(true)
                .build();
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition == null || filters.get(call, probe) == null) {
            return;
        }
        MetadataImage image = partitions.image();
        LiteBinding binding = requireBinding(image, probe);
        int homes = image.topic(request.getTopicUid()).orElseThrow().firstPartitions();
        InvalidRequestException.require(
                request.getLiteTopicsList().stream()
                        .allMatch(name -> KeyedPartition.of(name, homes) == request.getPartition()),
                "a lite topic of the request belongs to another partition");
        // Without the barrier, a deposed leader could find nothing to change and report success.
        partition.submitAfterReadBarrier(call, leader -> {
            if (leader.isRidOfDeleted(call, request.getGroup(), partitions.image())) {
                leader.settle(
                        call,
                        leader.leader().lite().decideSync(request, binding, leader.nowMs()),
                        response -> response);
            }
        });
    }

    /** Refuses a lite consumer in any other group or topic, and any other consumer in a lite group. */
    static LiteBinding requireBinding(MetadataImage image, ReceiveRequest request) {
        String group = request.getGroup();
        LiteBinding binding = image.settingsOf(group).attributes().lite();
        if (!request.getLite()
                && binding.isSelective()
                && request.getDeadLettersOf().isEmpty()) {
            throw new InvalidRequestException(
                    ErrorCode.WRONG_GROUP_MODE,
                    "group " + group
                            + " subscribes to single lite topics, which needs a lite consumer; use another group");
        }
        if (request.getLite()
                && !(binding.isSelective()
                        && image.topic(request.getTopicUid())
                                .filter(topic -> topic.name().equals(binding.topic()))
                                .isPresent())) {
            throw new InvalidRequestException(
                    ErrorCode.WRONG_GROUP_MODE,
                    "group " + group
                            + " cannot subscribe to single lite topics of this topic; bind it without a wildcard, with raftmq group alter --lite-bind-topic");
        }
        return binding;
    }
}
