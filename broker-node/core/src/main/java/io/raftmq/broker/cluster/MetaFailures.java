package io.raftmq.broker.cluster;

import io.raftmq.broker.api.Failures;
import io.raftmq.broker.net.PeerFailureException;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.client.wire.proto.LeaderHint;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import java.util.concurrent.CompletionException;

/** Turns what a request to the metadata group failed with into the wire's failure. */
public final class MetaFailures {
    private MetaFailures() {}

    /**
     * The failure to pass on.
     *
     * @param image tells the endpoint of a leader named by the failure
     */
    public static Failure of(Throwable thrown, MetadataImage image) {
        Throwable cause = cause(thrown);
        if (cause instanceof PeerFailureException peer) {
            return peer.failure();
        }
        if (cause instanceof MetaException meta) {
            Failure.Builder failure =
                    Failures.of(meta.code(), String.valueOf(meta.getMessage()), meta.retryAfterMs()).toBuilder()
                            .setOutcomeUnknown(meta.outcomeUnknown());
            meta.leader()
                    .flatMap(image::nodeAt)
                    .ifPresent(node -> failure.setLeader(LeaderHint.newBuilder()
                            .setNodeId(node.id())
                            .setHost(node.client().host())
                            .setPort(node.client().port())));
            return failure.build();
        }
        return Failures.of(ErrorCode.INTERNAL, "internal error in the metadata group: " + cause);
    }

    /** Whether another node, or the next moment, may serve the same request. */
    static boolean isWorthAnotherTry(Throwable thrown, MetadataImage image) {
        if (cause(thrown) instanceof PeerFailureException peer && peer.isStranger()) {
            return false; // that takes a person
        }
        Failure failure = of(thrown, image);
        ErrorCode code = ErrorCode.of(failure.getCode());
        return failure.getOutcomeUnknown() || code == ErrorCode.NOT_META_LEADER || code == ErrorCode.NOT_READY;
    }

    private static Throwable cause(Throwable thrown) {
        return thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
    }
}
