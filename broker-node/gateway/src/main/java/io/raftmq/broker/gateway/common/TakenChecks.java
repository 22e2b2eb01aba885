package io.raftmq.broker.gateway.common;

import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatch;
import io.raftmq.client.wire.proto.CheckTransactionsRequest;
import io.raftmq.client.wire.proto.CheckTransactionsResponse;
import io.raftmq.client.wire.proto.TransactionCheck;
import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.List;

/** The transaction checks of one response. Only one batch is decompressed at a time. Not thread-safe. */
public final class TakenChecks {
    public static final int MAX_CHECKS = 128;

    private final Response<CheckTransactionsResponse> response;
    private int decodedBatch = -1;
    private List<MessageRecord> decoded = List.of();

    public TakenChecks(Response<CheckTransactionsResponse> response) {
        this.response = response;
    }

    /** Takes a producer group's due checks in a partition, without waiting or retrying. */
    public static Request<CheckTransactionsResponse> request(GroupId partition, String producerGroup) {
        CheckTransactionsRequest request = CheckTransactionsRequest.newBuilder()
                .setTopicUid(partition.topicUid())
                .setPartition(partition.partition())
                .setProducerGroup(producerGroup)
                .setMaxChecks(MAX_CHECKS)
                .build();
        return Request.of(ApiKey.CHECK_TRANSACTIONS, request).retryingFor(Duration.ZERO);
    }

    public List<TransactionCheck> checks() {
        return response.header().getChecksList();
    }

    /** The half message that a check asks about. */
    public MessageRecord message(TransactionCheck check) {
        if (check.getBatch() != decodedBatch) {
            int start = response.payload().position();
            for (int i = 0; i < check.getBatch(); i++) {
                start += response.header().getBatchBytes(i);
            }
            decoded = RecordBatch.read(response.payload().duplicate().position(start))
                    .messages();
            decodedBatch = check.getBatch();
        }
        return decoded.get(check.getSlot());
    }
}
