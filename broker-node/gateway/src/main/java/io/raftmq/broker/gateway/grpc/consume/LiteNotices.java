package io.raftmq.broker.gateway.grpc.consume;

import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.GatewayPeers;
import io.raftmq.broker.gateway.grpc.codec.Statuses;
import io.raftmq.broker.gateway.grpc.proto.NotifyUnsubscribeLiteCommand;
import io.raftmq.broker.gateway.grpc.proto.TelemetryCommand;
import io.raftmq.broker.gateway.grpc.session.Client;
import io.raftmq.broker.gateway.grpc.session.Rpc;
import io.raftmq.broker.gateway.grpc.session.ServerContext;
import io.raftmq.client.wire.proto.GatewayLiteEviction;
import io.raftmq.client.wire.proto.GatewayRequest;
import io.raftmq.client.wire.proto.GatewayResponse;
import io.raftmq.client.wire.proto.LiteEviction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the members of exclusive groups which lite topics they have lost. A notice that does not arrive is repeated after the
 * member's next complete set. Thread-safe.
 */
final class LiteNotices {
    private static final Logger LOG = LoggerFactory.getLogger(LiteNotices.class);

    /** The new subscriber waits for the notices, so that none can undo a later subscription of the old one. */
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private final ServerContext server;
    private final GatewayPeers peers;

    LiteNotices(ServerContext server, GatewayPeers peers) {
        this.server = server;
        this.peers = peers;
        peers.register(
                GatewayRequest.KindCase.LITE_EVICTION,
                request -> tellHere(request.getLiteEviction()).thenApply(told -> GatewayResponse.getDefaultInstance()));
    }

    /** Completes on any thread. */
    CompletableFuture<?> send(String group, List<LiteEviction> evictions) {
        Map<String, GatewayLiteEviction.Builder> byMember = new TreeMap<>();
        for (LiteEviction eviction : evictions) {
            byMember.computeIfAbsent(
                            eviction.getMember(),
                            id -> GatewayLiteEviction.newBuilder()
                                    .setGroup(group)
                                    .setClientId(id))
                    .addLiteTopics(eviction.getLiteTopic());
        }
        return Futures.all(
                byMember.values().stream().map(notice -> tell(notice.build())).toList());
    }

    private CompletableFuture<Void> tell(GatewayLiteEviction notice) {
        return tellHere(notice)
                .thenCompose(told -> told ? CompletableFuture.completedFuture(null) : tellElsewhere(notice))
                .exceptionally(thrown -> {
                    LOG.debug("group {}: an eviction notice has not reached every node", notice.getGroup(), thrown);
                    return null;
                });
    }

    private CompletableFuture<Void> tellElsewhere(GatewayLiteEviction notice) {
        GatewayRequest request =
                GatewayRequest.newBuilder().setLiteEviction(notice).build();
        return CompletableFuture.allOf(server.node().api().image().nodes().keySet().stream()
                .filter(node -> node != server.node().config().nodeId())
                .map(node -> peers.call(node, request, TIMEOUT))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Uses the first of the client's connections that has a telemetry stream. */
    private CompletableFuture<Boolean> tellHere(GatewayLiteEviction notice) {
        CompletableFuture<Boolean> told = CompletableFuture.completedFuture(false);
        for (Client client : server.clients()) {
            if (client.id().equals(notice.getClientId())) {
                told = told.thenApplyAsync(done -> done || write(client, notice), client.loop());
            }
        }
        return told;
    }

    private static boolean write(Client client, GatewayLiteEviction notice) {
        GroupMember member = client.roleIfAny(GroupMember.class);
        Rpc stream = client.telemetry();
        if (stream == null || member == null || !member.group().equals(notice.getGroup())) {
            return false;
        }
        for (String name : notice.getLiteTopicsList()) {
            stream.write(TelemetryCommand.newBuilder()
                    .setStatus(Statuses.OK)
                    .setNotifyUnsubscribeLiteCommand(
                            NotifyUnsubscribeLiteCommand.newBuilder().setLiteTopic(name))
                    .build());
        }
        return true;
    }
}
