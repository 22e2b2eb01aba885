package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.replica.runtime.LagRule;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.replica.runtime.Subscribers;
import io.raftmq.broker.request.common.ApiHandler;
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

    DescribePartitionHandler(PartitionLookup partitions) {
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call, DescribePartitionRequest request) {
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition != null) {
            partition.submitAfterReadBarrier(
                    call, leader -> call.answer(describe(leader.machine(), partitions.image(), request.getTopicUid())));
        }
    }

    private static DescribePartitionResponse describe(PartitionMachine machine, MetadataImage image, long topicUid) {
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
        return answer.build();
    }
}
