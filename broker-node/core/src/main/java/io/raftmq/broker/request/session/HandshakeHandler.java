package io.raftmq.broker.request.session;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.cluster.identity.ClusterLineage;
import io.raftmq.broker.cluster.identity.Identity;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.client.wire.proto.HandshakeRequest;
import io.raftmq.client.wire.proto.HandshakeResponse;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** HANDSHAKE: who this broker is, and its limits. Who says that it is a node is believed, since that gives it no more rights. */
final class HandshakeHandler implements ApiHandler<HandshakeRequest> {
    private static final int MAX_CLIENT_ID = 255;

    private final Supplier<Identity> identity;
    private final IntSupplier featureLevel;
    private final int maxFrameBytes;

    HandshakeHandler(Supplier<Identity> identity, IntSupplier featureLevel, int maxFrameBytes) {
        this.identity = identity;
        this.featureLevel = featureLevel;
        this.maxFrameBytes = maxFrameBytes;
    }

    @Override
    public void handle(Call call, HandshakeRequest request) {
        InvalidRequestException.require(
                request.getClientId().length() <= MAX_CLIENT_ID, "client_id is longer than " + MAX_CLIENT_ID);
        call.caller().nameClient(request.getClientId());
        call.caller().nameSoftware(request.getSoftware());
        if (request.getClientId().startsWith(PeerLinks.NODE_CLIENT_ID)) {
            call.caller().markFromNode();
        }
        Identity own = identity.get();
        if (ClusterLineage.areSeparated(request.getClusterId(), own.clusterId())) {
            call.caller().session().fence();
        }
        call.answer(HandshakeResponse.newBuilder()
                .setClusterId(own.clusterId())
                .setNodeId(own.nodeId())
                .setFeatureLevel(featureLevel.getAsInt())
                .setMaxFrameBytes(maxFrameBytes)
                .build());
    }
}
