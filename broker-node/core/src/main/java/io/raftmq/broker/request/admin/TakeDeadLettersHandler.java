package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.proto.TakeDeadLettersRequest;
import io.raftmq.client.wire.proto.TakeDeadLettersResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** RESEND_DEAD_LETTERS and DELETE_DEAD_LETTERS: the named letters leave the queue; answered once that is committed. */
final class TakeDeadLettersHandler implements ApiHandler<TakeDeadLettersRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(TakeDeadLettersHandler.class);

    /** What becomes of the letters. */
    @FunctionalInterface
    interface Taking {
        Decision<Integer> decide(LeaderContext leader, TakeDeadLettersRequest request);
    }

    private final PartitionLookup partitions;
    private final Taking taking;

    TakeDeadLettersHandler(PartitionLookup partitions, Taking taking) {
        this.partitions = partitions;
        this.taking = taking;
    }

    @Override
    public void handle(Call call, TakeDeadLettersRequest request) {
        InvalidRequestException.require(
                !DeadLetterNames.isReader(request.getGroup()), "a group name must not contain a slash");
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition != null) {
            partition.submit(
                    call,
                    leader -> leader.settle(call, taking.decide(leader, request), taken -> {
                        LOG.info(
                                "{}: {} dead letters of consumer group {} in {}",
                                call.api(),
                                taken,
                                request.getGroup(),
                                partitions.describe(request.getTopicUid(), request.getPartition()));
                        return TakeDeadLettersResponse.newBuilder()
                                .setTaken(taken)
                                .build();
                    }));
        }
    }
}
