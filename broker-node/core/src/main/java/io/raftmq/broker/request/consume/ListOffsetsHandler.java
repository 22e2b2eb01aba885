package io.raftmq.broker.request.consume;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.proto.ListOffsetsRequest;
import io.raftmq.client.wire.proto.ListOffsetsResponse;

/** LIST_OFFSETS: the earliest offset, the end, or the first one at a time; leadership is proved first. */
final class ListOffsetsHandler implements ApiHandler<ListOffsetsRequest> {
    private final PartitionLookup partitions;

    ListOffsetsHandler(PartitionLookup partitions) {
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call, ListOffsetsRequest request) {
        InvalidRequestException.require(
                request.getAtCase() != ListOffsetsRequest.AtCase.AT_NOT_SET,
                "one of earliest, latest and time_ms is required");
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition != null) {
            partition.submitAfterReadBarrier(call, leader -> call.answer(answer(leader.machine(), request)));
        }
    }

    private static ListOffsetsResponse answer(PartitionMachine machine, ListOffsetsRequest request) {
        String lettersOf = request.getDeadLettersOf();
        if (!lettersOf.isEmpty()) {
            long end = machine.deadLetters().end(lettersOf);
            long number = switch (request.getAtCase()) {
                case EARLIEST -> machine.deadLetters().firstSince(lettersOf, Long.MIN_VALUE);
                case TIME_MS -> machine.deadLetters().firstSince(lettersOf, request.getTimeMs());
                default -> end;
            };
            return ListOffsetsResponse.newBuilder()
                    .setOffset(number)
                    .setEndOffset(end)
                    .build();
        }
        long offset = switch (request.getAtCase()) {
            case EARLIEST -> machine.logStartOffset();
            case TIME_MS -> machine.messages().offsetForTime(request.getTimeMs());
            default -> machine.endOffset();
        };
        return ListOffsetsResponse.newBuilder()
                .setOffset(offset)
                .setLogStartOffset(machine.logStartOffset())
                .setFirstStoreTimeMs(
                        request.getWithTimes() ? machine.messages().storeTimeMs(machine.logStartOffset()) : 0)
                .setLastStoreTimeMs(
                        request.getWithTimes() ? machine.messages().storeTimeMs(machine.endOffset() - 1) : 0)
                .setEndOffset(machine.endOffset())
                .build();
    }
}
