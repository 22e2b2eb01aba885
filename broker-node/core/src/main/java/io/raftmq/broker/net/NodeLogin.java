package io.raftmq.broker.net;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AuthenticateRequest;
import io.raftmq.client.wire.proto.AuthenticateResponse;
import io.raftmq.client.wire.scram.ClientSide;
import io.raftmq.client.wire.scram.ClusterKey;
import io.raftmq.client.wire.scram.ScramException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * How this node shows others the cluster's key, and has them show it.
 *
 * @param key null: it has none, and shows nothing
 * @param required whether others that cannot show it are left alone
 */
public record NodeLogin(@Nullable ClusterKey key, boolean required) {
    /** Of a node that asks nobody. */
    public static final NodeLogin NONE = new NodeLogin(null, false);

    /** Completes once both sides know each other, or as far as they need to; fails with {@link PeerFailureException}. */
    CompletableFuture<Void> with(
            String peer, Function<AuthenticateRequest, CompletableFuture<AuthenticateResponse>> ask) {
        ClusterKey own = key;
        if (own == null) {
            return CompletableFuture.completedFuture(null);
        }
        ClientSide login = new ClientSide(ClusterKey.USER);
        return ask.apply(message(login.first()))
                .thenCompose(challenge -> {
                    try {
                        return ask.apply(message(own.answer(login, challenge.getMessage())));
                    } catch (ScramException e) {
                        throw stranger(peer, e);
                    }
                })
                .thenAccept(last -> {
                    try {
                        login.check(last.getMessage());
                    } catch (ScramException e) {
                        throw stranger(peer, e);
                    }
                })
                .exceptionally(thrown -> {
                    PeerFailureException failure = PeerFailureException.of(thrown);
                    if (failure.code() != ErrorCode.UNKNOWN_API) {
                        throw failure;
                    }
                    if (required) {
                        throw PeerFailureException.stranger(
                                "the node at " + peer
                                        + " cannot authenticate with the cluster key: set access=accept there before requiring it here");
                    }
                    return null; // it is older, or asks nobody yet
                });
    }

    private static PeerFailureException stranger(String peer, ScramException why) {
        return PeerFailureException.stranger("the node at " + peer + ": " + why.getMessage());
    }

    private static AuthenticateRequest message(String text) {
        return AuthenticateRequest.newBuilder().setMessage(text).build();
    }
}
