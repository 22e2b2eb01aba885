package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.proto.ListProducersRequest;
import io.raftmq.client.wire.proto.ListProducersResponse;
import io.raftmq.client.wire.proto.ProducerInfo;

/** LIST_PRODUCERS: how far each producer has come in a partition, a page at a time; for the audit. */
final class ListProducersHandler implements ApiHandler<ListProducersRequest> {
    private static final int PAGE = 1_000;

    private final PartitionLookup partitions;

    ListProducersHandler(PartitionLookup partitions) {
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call, ListProducersRequest request) {
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition != null) {
            partition.submit(call, leader -> {
                ListProducersResponse.Builder answer = ListProducersResponse.newBuilder();
                leader.machine()
                        .producersAbove(request.getAboveId(), PAGE)
                        .forEach(producer -> answer.addProducers(ProducerInfo.newBuilder()
                                .setId(producer.id())
                                .setEpoch(producer.epoch())
                                .setNextSequence(producer.nextSequence())
                                .setUnqueued(producer.unqueued())
                                .setLastTimeMs(producer.lastTimeMs())));
                call.answer(answer.build());
            });
        }
    }
}
