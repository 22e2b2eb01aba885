package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.replica.runtime.LagRule;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.replica.runtime.Subscribers;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.LagRead;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.proto.DescribePartitionRequest;
import io.raftmq.client.wire.proto.DescribePartitionResponse;
import io.raftmq.client.wire.proto.GroupUsage;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** DESCRIBE_PARTITION: a partition's offsets and size, and the lag and dead letters of its groups. */
final class DescribePartitionHandler implements ApiHandler<DescribePartitionRequest> {

    private final PartitionLookup partitions;
    private final TierStore tier;

    DescribePartitionHandler(PartitionLookup partitions, TierStore tier) {
        this.tier = tier;
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call, DescribePartitionRequest request) {
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition != null) {
            partition.submitAfterReadBarrier(
                    call,
                    new LagRead(
                            call,
                            partition,
                            leader -> call.answer(describe(
                                    leader.machine(), partitions.image(), request.getTopicUid(), leader.nowMs()))));
        }
    }

    private DescribePartitionResponse describe(
            PartitionMachine machine, MetadataImage image, long topicUid, long nowMs) {
        DescribePartitionResponse.Builder answer = DescribePartitionResponse.newBuilder()
                .setLogStartOffset(machine.logStartOffset())
                .setEndOffset(machine.endOffset())
                .setBytes(machine.retainedBytes());
        Map<String, Long> started = machine.groups().lags();
        Set<String> groups = new TreeSet<>(started.keySet());
        groups.removeIf(DeadLetterNames::isReader);
        String topic = image.topic(topicUid).map(Topic::name).orElse("");
        image.groups().values().stream()
                .filter(group -> Subscribers.countsUnstarted(group, topic))
                .forEach(group -> groups.add(group.name()));
        long retained = machine.endOffset() - machine.logStartOffset();
        for (String group : groups) {
            LagRule rule = LagRule.of(image, topicUid, group);
            answer.addGroups(GroupUsage.newBuilder()
                    .setGroup(group)
                    .setLag(rule.lag(started.containsKey(group), started.getOrDefault(group, 0L), retained)
                            + rule.delayed(machine.waiting().pendingTimers()))
                    .setDeadLetters(machine.deadLetters().held(group)));
        }
        image.topic(topicUid)
                .filter(Topic::wasTiered)
                .ifPresent(tiered -> addTier(
                        answer,
                        machine.archive(),
                        tiered.config().localRetention().isOn(),
                        nowMs));
        return answer.build();
    }

    private void addTier(DescribePartitionResponse.Builder to, Archive archive, boolean uploads, long nowMs) {
        to.setLocalBytes(archive.localBytes()).setArchivedBytes(archive.archivedBytes());
        long oldestMs = uploads ? archive.oldestUnarchivedMs() : 0;
        if (oldestMs > 0) {
            to.setUnarchivedBytes(archive.unarchivedBytes()).setUploadLagMs(Math.max(0, nowMs - oldestMs));
        }
        if (uploads || !archive.isEmpty()) {
            to.setTierFailure(tier.isConfigured() ? tier.lastFailure() : "tier.store is not set on the leader");
        }
    }
}
