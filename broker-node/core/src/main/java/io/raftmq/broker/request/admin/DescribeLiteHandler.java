package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.partition.query.GroupStandings;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.GroupNames;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.LiteTopics;
import io.raftmq.client.wire.proto.DescribeLiteRequest;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.GroupId;

/** DESCRIBE_LITE: a group's position in one lite topic, and its subscribers. */
final class DescribeLiteHandler implements ApiHandler<DescribeLiteRequest> {
    private final PartitionLookup partitions;

    DescribeLiteHandler(PartitionLookup partitions) {
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call, DescribeLiteRequest request) {
        String group = GroupNames.inPartition(request.getGroup(), "");
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition == null) {
            return;
        }
        requireHome(partitions.image(), partition.id(), request.getLiteTopic());
        partition.submitAfterReadBarrier(call, leader -> {
            GroupStandings groups = leader.machine().groups();
            boolean deleted = partitions.image().isOfDeletedGroup(group, groups.subscriptionVersion(group));
            if (groups.lite().isIndexed()) {
                call.answer(groups.lite().describe(deleted ? null : group, request.getLiteTopic()));
            } else {
                if (isParent(request.getTopicUid())) {
                    leader.leader().lite().index(leader.nowMs());
                }
                call.fail(ErrorCode.NOT_READY, "the topic's older messages are not yet indexed by lite topic");
            }
        });
    }

    private boolean isParent(long topicUid) {
        return partitions
                .image()
                .topic(topicUid)
                .filter(topic -> topic.config().attributes().isLite())
                .isPresent();
    }

    /** Refuses an invalid name, and one that belongs to another partition. */
    static void requireHome(MetadataImage image, GroupId partition, String liteTopic) {
        image.topic(partition.topicUid())
                .map(topic -> LiteTopics.sendProblem(liteTopic, partition.partition(), topic.firstPartitions()))
                .ifPresent(problem -> {
                    throw new InvalidRequestException(ErrorCode.INVALID_ARGUMENT, problem);
                });
    }
}
