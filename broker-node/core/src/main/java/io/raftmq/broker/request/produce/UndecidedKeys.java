package io.raftmq.broker.request.produce;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.partition.result.Produced;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ProduceRequest;
import io.raftmq.client.wire.proto.ProduceResponse;

/**
 * Answers a batch with dedupe keys that undecided transactions hold. A current client is told which messages those are and
 * retries them separately. An older one retries a BUSY batch ahead of all later sends to the partition, so after a grace period
 * it gets a final error instead. That is not DEDUPE_KEY_TAKEN, which applications read as "already stored". A batch that also
 * has other messages stays BUSY, since an older client would fail those too.
 */
final class UndecidedKeys {
    private static final long GRACE_MS = 2_000;
    private static final int RETRY_AFTER_MS = 200;
    private static final String WHY = "an unresolved transaction holds the same dedupe key";

    private UndecidedKeys() {}

    /** @param count messages in the batch */
    static void answer(Call call, ProduceRequest request, int count, Produced result, long nowMs) {
        if (request.getReportUndecided()) {
            call.answer(ProduceResponse.newBuilder()
                    .setBaseOffset(-1)
                    .addAllUndecidedSlots(result.undecided())
                    .build());
        } else if (result.undecided().size() == count && nowMs - result.storeTimeMs() >= GRACE_MS) {
            call.fail(
                    ErrorCode.MESSAGE_LEASED,
                    WHY + "; nothing was stored, send the message again once that transaction is resolved");
        } else {
            call.fail(Failures.of(ErrorCode.BUSY, WHY, RETRY_AFTER_MS));
        }
    }
}
