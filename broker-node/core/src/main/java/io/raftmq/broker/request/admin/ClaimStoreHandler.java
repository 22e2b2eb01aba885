package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.replica.archive.OwnershipException;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.broker.request.common.NodeServices;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClaimStoreRequest;
import io.raftmq.client.wire.proto.ClaimStoreResponse;
import io.raftmq.meta.record.FeatureLevel;
import java.util.concurrent.TimeoutException;

/** CLAIM_STORE: has the metadata leader stamp its store, whoever has used it last. */
final class ClaimStoreHandler implements ApiHandler<ClaimStoreRequest> {
    private final NodeServices node;
    private final NodeRelay relay;

    ClaimStoreHandler(NodeServices node) {
        this.node = node;
        relay = new NodeRelay(node.config(), node.meta()::image, node.links());
    }

    @Override
    public void handle(Call call, ClaimStoreRequest request) {
        int leader = node.meta().leaderNode();
        if (leader < 0) {
            call.fail(ErrorCode.NOT_READY, "the metadata group has no known leader");
        } else if (leader != node.config().nodeId()) {
            relay.passOn(call, leader, ApiKey.CLAIM_STORE, request);
        } else if (node.meta().image().featureLevel() < FeatureLevel.STORE_OWNER) {
            call.fail(ErrorCode.FEATURE_LEVEL, "claiming a store needs feature level " + FeatureLevel.STORE_OWNER);
        } else {
            claim(call, request.getStore(), "node " + leader + ", the metadata leader,");
        }
    }

    private void claim(Call call, String store, String self) {
        TierStore tier = node.tier();
        InvalidRequestException.require(tier.isConfigured(), self + " has no tier.store");
        InvalidRequestException.require(
                tier.isAt(store), self + " uses another store: " + tier + ". Nothing was changed");
        var unused = tier.requestClaim().whenComplete((done, failure) -> {
            if (failure == null) {
                call.answer(ClaimStoreResponse.getDefaultInstance());
            } else if (failure instanceof TimeoutException) {
                call.fail(ErrorCode.NOT_READY, self + " is still waiting for the store");
            } else {
                call.fail(
                        failure instanceof OwnershipException ? ErrorCode.NOT_READY : ErrorCode.INVALID_ARGUMENT,
                        self + " cannot claim the store: " + failure.getMessage());
            }
        });
    }
}
