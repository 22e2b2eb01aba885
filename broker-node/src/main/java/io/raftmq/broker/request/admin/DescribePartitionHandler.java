package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.broker.runtime.PartitionRuntime;
import io.raftmq.client.wire.proto.DescribePartitionRequest;
import io.raftmq.client.wire.proto.DescribePartitionResponse;
import io.raftmq.client.wire.proto.GroupUsage;

/** DESCRIBE_PARTITION: a partition's offsets and size, and the lag and dead letters of its groups. */
final class DescribePartitionHandler implements ApiHandler {
    private final PartitionLookup partitions;

    DescribePartitionHandler(PartitionLookup partitions) {
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call) {
        DescribePartitionRequest request = call.header(DescribePartitionRequest.parser());
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition != null) {
            partition.submitAfterReadBarrier(call, leader -> call.answer(describe(leader.machine())));
        }
    }

    private static DescribePartitionResponse describe(PartitionMachine machine) {
        DescribePartitionResponse.Builder answer = DescribePartitionResponse.newBuilder()
                .setLogStartOffset(machine.logStartOffset())
                .setEndOffset(machine.endOffset())
                .setBytes(machine.retainedBytes());
        machine.groups().lags().forEach((group, lag) -> {
            if (!DeadLetterNames.isReader(group)) {
                answer.addGroups(GroupUsage.newBuilder()
                        .setGroup(group)
                        .setLag(lag)
                        .setDeadLetters(machine.deadLetters().held(group)));
            }
        });
        return answer.build();
    }
}
