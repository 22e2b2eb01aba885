package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Outcome;
import io.raftmq.broker.replica.runtime.Audience;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.proto.TrimPartitionRequest;
import io.raftmq.client.wire.proto.TrimPartitionResponse;
import io.raftmq.meta.model.MetadataImage;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** TRIM_PARTITION: deletes the messages below an offset. It takes no time or "latest", so a late or repeated request spares newer messages. */
final class TrimPartitionHandler implements ApiHandler<TrimPartitionRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(TrimPartitionHandler.class);

    private final PartitionLookup partitions;

    TrimPartitionHandler(PartitionLookup partitions) {
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call, TrimPartitionRequest request) {
        InvalidRequestException.require(request.hasBeforeOffset(), "before_offset is required");
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition != null) {
            partition.submitAfterReadBarrier(call, leader -> {
                TrimPartitionResponse loss = PreviewDeletionHandler.preview(call, request, leader, partitions.image());
                if (loss != null) {
                    step(call, request, partition, leader, loss);
                }
            });
        }
    }

    private void step(
            Call call,
            TrimPartitionRequest request,
            PartitionRuntime partition,
            LeaderContext leader,
            TrimPartitionResponse loss) {
        Decision<Boolean> step = leader.leader()
                .decideTrimTo(loss.getOffset(), () -> subscribers(request.getTopicUid()), leader.nowMs());
        if (step instanceof Decision.Await<Boolean> part && !part.answer()) {
            part.entry().whenSettled(outcome -> {
                if (outcome == Outcome.APPLIED) {
                    partition.resume(call, next -> step(call, request, partition, next, loss));
                } else {
                    leader.failUnsettled(call, outcome);
                }
            });
            return;
        }
        leader.settle(call, step, done -> {
            LOG.info(
                    "trimmed {} to offset {}; groups that lost messages: {}",
                    partitions.describe(request.getTopicUid(), request.getPartition()),
                    loss.getOffset(),
                    loss.getGroupsCount());
            return loss;
        });
    }

    private Map<String, Long> subscribers(long topicUid) {
        MetadataImage image = partitions.image();
        return image.topic(topicUid)
                .map(topic -> Audience.firstVersions(image.groups().values(), topic.name()))
                .orElse(Map.of());
    }
}
