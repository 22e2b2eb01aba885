package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.replica.runtime.Subscribers;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.GroupNames;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.broker.request.common.WantedSearch;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.SkipMessageRequest;
import io.raftmq.client.wire.proto.SkipMessageResponse;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;

/** SKIP_MESSAGE: moves a message that a group has yet to finish to its dead letter queue. */
final class SkipMessageHandler implements ApiHandler<SkipMessageRequest> {
    private final PartitionLookup partitions;

    SkipMessageHandler(PartitionLookup partitions) {
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call, SkipMessageRequest request) {
        String name = GroupNames.inPartition(request.getGroup(), "");
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition == null) {
            return;
        }
        MetadataImage image = partitions.image();
        ConsumerGroup group = require(image, name, request.getTopicUid());
        InvalidRequestException.require(
                request.getSentBack() == 0 || (request.getSentBack() > 0 && group.classic()),
                "sent_back must be 0, or positive in a classic group");
        Filter filter = WantedSearch.filterOf(group, request.getTopicUid(), image);
        long offset = request.getOffset();
        long version = partitions.subscriptionVersion(name);
        partition.submit(call, leader -> {
            if (!leader.isRidOfDeleted(call, name, image)) {
                return;
            }
            if (request.getSentBack() > 0) {
                settle(
                        call,
                        leader,
                        leader.leader()
                                .stuck()
                                .skipSentBack(name, offset, request.getSentBack(), version, leader.nowMs()));
            } else if (group.mode() == GroupMode.SHARED
                    || leader.machine().groups().takesLeases(name)) {
                settle(call, leader, leader.leader().stuck().skipOutstanding(name, offset, leader.nowMs()));
            } else {
                long from = leader.leader().stuck().position(name);
                WantedSearch search = new WantedSearch(call, partition, filter, from, (now, next) -> {
                    Decision<Boolean> decision =
                            now.leader().stuck().skipNext(name, offset, next, version, now.nowMs());
                    settle(call, now, decision);
                });
                search.run(leader);
            }
        });
    }

    private static ConsumerGroup require(MetadataImage image, String name, long topicUid) {
        if (image.featureLevel() < FeatureLevel.SKIP_MESSAGE) {
            throw new InvalidRequestException(
                    ErrorCode.FEATURE_LEVEL,
                    "skipping a message needs feature level " + FeatureLevel.SKIP_MESSAGE
                            + "; raise it once all nodes are upgraded");
        }
        ConsumerGroup group = image.groups().get(name);
        if (group == null) {
            throw new InvalidRequestException(
                    ErrorCode.UNKNOWN_GROUP,
                    "no consumer has joined a group named " + name
                            + "; a native pull consumer has to seek past the message");
        }
        if (group.mode() == GroupMode.BROADCAST) {
            throw new InvalidRequestException(
                    ErrorCode.WRONG_GROUP_MODE,
                    "group " + name + " is a broadcast group, which has no dead letter queue");
        }
        InvalidRequestException.require(
                Subscribers.of(image, topicUid).test(name), "group " + name + " does not consume the message's topic");
        return group;
    }

    private static void settle(Call call, LeaderContext leader, Decision<Boolean> decision) {
        leader.settle(
                call,
                decision,
                skipped -> SkipMessageResponse.newBuilder().setSkipped(skipped).build());
    }
}
