package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.replica.runtime.Subscribers;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.DescribePartitionRequest;
import io.raftmq.client.wire.proto.DescribePartitionResponse;
import io.raftmq.client.wire.proto.GroupUsage;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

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
        lags(machine, image, topicUid)
                .forEach((group, lag) -> answer.addGroups(GroupUsage.newBuilder()
                        .setGroup(group)
                        .setLag(lag)
                        .setDeadLetters(machine.deadLetters().held(group))));
        return answer.build();
    }

    /** By the same rules as the cluster's statistics, which the console and the metrics show. */
    private static Map<String, Long> lags(PartitionMachine machine, MetadataImage image, long topicUid) {
        String topic = image.topic(topicUid).map(Topic::name).orElse("");
        Predicate<String> subscribes = Subscribers.of(image, topicUid);
        Map<String, Long> lags = new TreeMap<>(machine.groups().lags());
        lags.keySet().removeIf(DeadLetterNames::isReader);
        lags.replaceAll((group, lag) -> subscribes.test(group) ? lag : 0);
        for (ConsumerGroup group : image.groups().values()) {
            if (Subscribers.countsUnstarted(group, topic)) {
                lags.putIfAbsent(group.name(), machine.endOffset() - machine.logStartOffset());
            }
        }
        if (SystemTopic.RETRY.matches(topic)) { // RocketMQ's classic groups retry through delayed messages
            lags.computeIfPresent(
                    SystemTopic.RETRY.group(topic),
                    (group, lag) -> lag + machine.waiting().pendingTimers());
        }
        return lags;
    }
}
