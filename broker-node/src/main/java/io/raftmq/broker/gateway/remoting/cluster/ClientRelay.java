package io.raftmq.broker.gateway.remoting.cluster;

import com.google.protobuf.UnsafeByteOperations;
import io.raftmq.broker.gateway.common.GatewayPeers;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.CommandCodec;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.gateway.remoting.session.Refusals;
import io.raftmq.client.wire.proto.GatewayRelayRequest;
import io.raftmq.client.wire.proto.GatewayRelayResponse;
import io.raftmq.client.wire.proto.GatewayRequest;
import io.raftmq.client.wire.proto.GatewayResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends a request to a client, through another node if the client has no connection to this one. Thread-safe. */
public final class ClientRelay {
    private static final Duration HOP = Duration.ofSeconds(2);

    private final ClientDirectory clients;
    private final GatewayNodes nodes;
    private final GatewayPeers peers;

    public ClientRelay(ClientDirectory clients, GatewayNodes nodes, GatewayPeers peers) {
        this.clients = clients;
        this.nodes = nodes;
        this.peers = peers;
        peers.register(
                GatewayRequest.KindCase.RELAY,
                request -> deliver(request.getRelay())
                        .thenApply(response ->
                                GatewayResponse.newBuilder().setRelay(response).build()));
    }

    /**
     * Completed on any event loop; fails with {@link RefusedException} or {@link CallFailedException}.
     *
     * @param timeout zero for a one-way request, whose result is an empty success once it has been written
     */
    public CompletableFuture<Command> send(String clientId, Command request, Duration timeout) {
        ClientConnection connection = clients.connection(clientId);
        if (connection != null) {
            return send(connection, request, timeout);
        }
        int self = nodes.self().nodeId();
        Optional<Integer> node =
                clients.nodesOf(clientId).stream().filter(id -> id != self).max(Comparator.comparing(nodes::isServing));
        if (node.isEmpty()) {
            return CompletableFuture.failedFuture(notConnected(clientId));
        }
        GatewayRelayRequest relay = GatewayRelayRequest.newBuilder()
                .setClientId(clientId)
                .setFrame(UnsafeByteOperations.unsafeWrap(CommandCodec.encode(request)))
                .setTimeoutMs((int) timeout.toMillis())
                .build();
        return peers.call(
                        node.get(), GatewayRequest.newBuilder().setRelay(relay).build(), timeout.plus(HOP))
                .thenApply(response -> {
                    if (response.getRelay().getNotConnected()) {
                        throw notConnected(clientId);
                    }
                    return CommandCodec.decode(response.getRelay().getFrame().toByteArray());
                });
    }

    private static CompletableFuture<Command> send(ClientConnection connection, Command request, Duration timeout) {
        if (!timeout.isZero()) {
            return connection.send(request, timeout);
        }
        return connection.sendOneWay(request)
                ? CompletableFuture.completedFuture(request.success())
                : CompletableFuture.failedFuture(notConnected(connection.clientId()));
    }

    private CompletableFuture<GatewayRelayResponse> deliver(GatewayRelayRequest relay) {
        ClientConnection connection = clients.connection(relay.getClientId());
        if (connection == null) {
            return CompletableFuture.completedFuture(
                    GatewayRelayResponse.newBuilder().setNotConnected(true).build());
        }
        Command request = CommandCodec.decode(relay.getFrame().toByteArray());
        return send(connection, request, Duration.ofMillis(relay.getTimeoutMs()))
                .exceptionally(thrown -> Refusals.response(request, thrown))
                .thenApply(response -> GatewayRelayResponse.newBuilder()
                        .setFrame(UnsafeByteOperations.unsafeWrap(CommandCodec.encode(response)))
                        .build());
    }

    private static RefusedException notConnected(String clientId) {
        return new RefusedException(
                ResponseCode.CONSUMER_NOT_ONLINE, "client " + RefusedException.quote(clientId) + " is not connected");
    }
}
