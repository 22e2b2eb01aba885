package io.raftmq.broker.gateway.common;

import io.raftmq.broker.access.Principal;
import io.raftmq.broker.api.Request;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.EndTransactionRequest;
import io.raftmq.client.wire.proto.EndTransactionResponse;
import io.raftmq.client.wire.proto.TransactionDecision;
import io.raftmq.client.wire.proto.TransactionEnd;
import io.raftmq.client.wire.proto.TransactionEnded;
import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A gateway client's commit or rollback of one half message.
 *
 * @param user whose permissions apply; null for an anonymous client
 * @param awaited whether the client waits for the result
 */
public record Resolution(
        GroupId partition, String producerGroup, @Nullable Principal user, TransactionEnd end, boolean awaited) {
    private static final Duration UNAWAITED_TIMEOUT = Duration.ofSeconds(30);

    /** For resolutions of one partition and producer group. */
    static Request<EndTransactionResponse> request(List<Resolution> batch) {
        Resolution first = batch.get(0);
        EndTransactionRequest.Builder header = EndTransactionRequest.newBuilder()
                .setTopicUid(first.partition.topicUid())
                .setPartition(first.partition.partition())
                .setProducerGroup(first.producerGroup);
        batch.forEach(each -> header.addEnds(each.end));
        Request<EndTransactionResponse> request = Request.of(ApiKey.END_TRANSACTION, header.build());
        return batch.stream().allMatch(Resolution::awaited) ? request : request.withTimeout(UNAWAITED_TIMEOUT);
    }

    /**
     * Whether it is to be repeated {@link #withoutCheck}. A local transaction that has committed stays so, however long the check took.
     * A late rollback may come from a check that ran before the local transaction ended.
     */
    boolean isLateCommit(TransactionEnded result) {
        return result.getError() == ErrorCode.STALE_CHECK.id()
                && end.getDecision() == TransactionDecision.TRANSACTION_COMMIT
                && end.getCheck() != 0;
    }

    Resolution withoutCheck() {
        return new Resolution(
                partition, producerGroup, user, end.toBuilder().clearCheck().build(), awaited);
    }
}
