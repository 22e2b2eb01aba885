package io.raftmq.broker.gateway.remoting.route;

import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.meta.model.RouteAnswers;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Waits until this node's metadata can tell whether a topic exists. A METADATA request gives up on catching up after 2 s and then
 * reports NOT_META_LEADER, even if the leader is known and this node is only slow. That case is retried.
 *
 * @param lookUp makes one METADATA request for the topic
 * @param backoff completes when the next attempt is due
 * @param mayRetry whether the client's request still has time
 */
record MetadataCatchUp(
        String topic,
        Supplier<CompletableFuture<MetadataResponse>> lookUp,
        Supplier<CompletableFuture<?>> backoff,
        BooleanSupplier mayRetry) {

    /** Fails with SERVICE_NOT_AVAILABLE if no leader is known, or once the time is up. */
    CompletableFuture<MetadataResponse> run() {
        return lookUp.get().thenCompose(response -> {
            if (response.getTopics(0).getError() != ErrorCode.NOT_META_LEADER.id()) {
                return CompletableFuture.completedFuture(response);
            }
            if (response.getMetaLeader() == RouteAnswers.NO_NODE) {
                throw unavailable("this node knows no metadata leader");
            }
            if (!mayRetry.getAsBoolean()) {
                throw unavailable("this node did not catch up with the metadata leader (node "
                        + response.getMetaLeader() + ") in time");
            }
            return backoff.get().thenCompose(due -> run());
        });
    }

    private RefusedException unavailable(String why) {
        return new RefusedException(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                why + ", so it cannot tell whether topic " + RefusedException.quote(topic) + " exists; retry later");
    }
}
