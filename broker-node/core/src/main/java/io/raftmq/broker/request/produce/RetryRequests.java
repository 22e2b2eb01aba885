package io.raftmq.broker.request.produce;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.produce.RetryKeyDecider;
import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.GatewayRetryKey;
import io.raftmq.client.wire.proto.GatewayRetryRequest;
import io.raftmq.client.wire.proto.GatewayRetryRequest.Action;
import io.raftmq.client.wire.proto.GatewayRetryResponse;
import io.raftmq.client.wire.proto.ProduceRequest;
import io.raftmq.client.wire.proto.ProduceResponse;

/** The part of a PRODUCE request with which a gateway has retried sends stored once. */
final class RetryRequests {
    private RetryRequests() {}

    static GatewayRetryRequest read(ProduceRequest request) {
        if (request.getRetryRequest().isEmpty()) {
            return GatewayRetryRequest.getDefaultInstance();
        }
        GatewayRetryRequest retries;
        try {
            retries = GatewayRetryRequest.parseFrom(request.getRetryRequest());
        } catch (InvalidProtocolBufferException e) {
            throw new InvalidRequestException(
                    ErrorCode.INVALID_ARGUMENT, "retry_request cannot be parsed: " + e.getMessage());
        }
        if (retries.getAction() == Action.UNRECOGNIZED
                || retries.getNode() < 0
                || retries.getKeysCount() == 0
                || retries.getKeysCount() > RetryKeyDecider.MAX_KEYS) {
            throw new InvalidRequestException(
                    ErrorCode.INVALID_ARGUMENT,
                    "retry_request needs a known action, a node, and 1 to " + RetryKeyDecider.MAX_KEYS + " keys");
        }
        return retries;
    }

    static void requireMatch(GatewayRetryRequest retries, CheckedBatch batch) {
        long messages = 0;
        for (GatewayRetryKey key : retries.getKeysList()) {
            messages += Integer.toUnsignedLong(key.getMessages());
        }
        if (retries.getKeysCount() > 0
                && (messages != batch.header().count() || batch.traits().hasDedupe())) {
            throw new InvalidRequestException(
                    ErrorCode.INVALID_ARGUMENT,
                    "retry keys must cover exactly the messages of a batch without dedupe keys");
        }
    }

    /** Responds and returns true, unless the request has a batch that is to be stored. */
    static boolean answer(Call call, GatewayRetryRequest retries, LeaderContext leader) {
        Decision<GatewayRetryResponse> decision = retries.getKeysCount() == 0
                ? null
                : leader.leader().retryKeys().decide(retries, leader::wasGivenUp, leader.nowMs());
        if (decision != null) {
            leader.settle(
                    call,
                    decision,
                    results -> ProduceResponse.newBuilder()
                            .setBaseOffset(-1)
                            .setRetryResponse(results.toByteString())
                            .build());
        }
        return decision != null;
    }
}
