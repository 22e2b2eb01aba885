package io.raftmq.broker.request.consume;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.partition.decide.AdoptionDecider;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Outcome;
import io.raftmq.broker.partition.model.BatchRefusedException;
import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.replica.runtime.Subscribers;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AdoptRequest;
import io.raftmq.client.wire.proto.AdoptResponse;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import java.nio.ByteBuffer;

/** ADOPT: a copy from a group's retry or dead-letter topic returns to the partition that the message came from. */
final class AdoptHandler implements ApiHandler<AdoptRequest> {
    private static final int RETRY_MS = 100;

    private final PartitionLookup partitions;

    AdoptHandler(PartitionLookup partitions) {
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call, AdoptRequest request) {
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition == null) {
            return;
        }
        MetadataImage image = partitions.image();
        ConsumerGroup group = image.groups().get(request.getGroup());
        if (group == null
                || !(group.takenOver()
                        || request.getUnread()
                        || ((request.getDead() || group.mode() == GroupMode.SHARED)
                                && image.featureLevel() >= FeatureLevel.TAKEOVER))) {
            call.fail(Failures.of(
                    ErrorCode.BUSY, "this node does not know of a takeover of group " + request.getGroup(), RETRY_MS));
            return;
        }
        boolean subscribed = Subscribers.of(image, request.getTopicUid()).test(group.name());
        ByteBuffer batch = call.payloadBytes() == 0 ? null : copyOfBatch(call);
        partition.submit(call, leader -> {
            if (!subscribed && leader.leader().subscriptionVersion(group.name()) < 0) {
                call.fail(ErrorCode.MESSAGE_GONE, "the group does not consume its topic");
            } else if (leader.isRidOfDeleted(call, group.name(), image)) {
                if (batch == null) {
                    adopt(call, leader, request, false, group);
                } else {
                    enclose(call, leader, request, batch, group);
                }
            }
        });
    }

    private static ByteBuffer copyOfBatch(Call call) {
        try {
            ByteBuffer bytes = CheckedBatch.check(call.payload().nioBuffer(), BatchHeader.MAX_UNCOMPRESSED)
                    .bytes();
            return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
        } catch (BatchRefusedException e) {
            throw new InvalidRequestException(e.code(), String.valueOf(e.getMessage()));
        }
    }

    private static void enclose(
            Call call, LeaderContext leader, AdoptRequest request, ByteBuffer batch, ConsumerGroup group) {
        if (!request.getDead() && group.mode() != GroupMode.SHARED) {
            if (group.classic() && !request.getUnread()) {
                // Classic consumers read their retries themselves, so this node or the sender has stale metadata.
                call.fail(
                        Failures.of(ErrorCode.BUSY, "this node knows group " + group.name() + " as classic", RETRY_MS));
                return;
            }
            call.fail(ErrorCode.MESSAGE_GONE, "the original is past retention, and the group reads by offset");
            return;
        }
        Decision<Long> decision =
                leader.leader().adoption().enclose(request, batch, group.firstVersion(), leader.nowMs());
        if (decision instanceof Decision.Await<Long> await && await.answer() != AdoptionDecider.DONE) {
            await.entry().whenSettled(outcome -> {
                if (outcome == Outcome.APPLIED) {
                    adopt(
                            call,
                            leader,
                            request.toBuilder().setOffset(await.answer()).build(),
                            true,
                            group);
                } else {
                    leader.failUnsettled(call, outcome);
                }
            });
        } else {
            leader.settle(call, decision, done -> AdoptResponse.getDefaultInstance());
        }
    }

    private static void adopt(
            Call call, LeaderContext leader, AdoptRequest request, boolean enclosed, ConsumerGroup group) {
        if (request.getUnread() || (!request.getDead() && group.mode() != GroupMode.SHARED)) {
            leader.leader().classic().retries().adopting(group.name(), leader.classicNow());
        }
        leader.settle(
                call,
                leader.leader().adoption().adopt(request, enclosed, group.firstVersion(), leader.nowMs()),
                done -> AdoptResponse.getDefaultInstance());
    }
}
