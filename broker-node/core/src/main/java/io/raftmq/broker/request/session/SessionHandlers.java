package io.raftmq.broker.request.session;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.cluster.identity.Identity;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.request.common.ApiTable;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.Build;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.PingRequest;
import io.raftmq.client.wire.proto.PingResponse;
import io.raftmq.client.wire.proto.RecoverRequest;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Registers the APIs that a node serves before it has joined a cluster. */
public final class SessionHandlers {
    private SessionHandlers() {}

    public static void register(
            ApiTable table, BrokerConfig config, Supplier<Identity> identity, Access access, IntSupplier featureLevel) {
        table.put(
                ApiKey.HANDSHAKE,
                new HandshakeHandler(identity, featureLevel, config.net().maxFrameBytes()));
        table.put(ApiKey.PING, SessionHandlers::ping);
        table.put(ApiKey.AUTHENTICATE, new AuthenticateHandler(access));
        table.put(ApiKey.INQUIRE, new InquireHandler(identity));
        table.put(ApiKey.RECOVER, (call, request) -> refuseRecovery(call, request, config.nodeId()));
    }

    private static void refuseRecovery(Call call, RecoverRequest request, int node) {
        if (request.getAttempt() != 0) {
            call.fail(ErrorCode.NOT_READY, "node " + node + " has left the promotion: repeat the command");
        } else {
            call.fail(
                    ErrorCode.INVALID_ARGUMENT,
                    "node " + node + " is not waiting for a recovery: stop it, and run raftmq recover --wait there");
        }
    }

    private static void ping(Call call, PingRequest request) {
        call.answer(
                request.getWithVersion()
                        ? PingResponse.newBuilder()
                                .setVersion(Build.CURRENT.fullVersion())
                                .build()
                        : PingResponse.getDefaultInstance());
    }
}
