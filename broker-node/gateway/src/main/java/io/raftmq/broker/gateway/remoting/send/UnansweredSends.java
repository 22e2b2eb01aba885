package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.gateway.common.RetryKeys;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.proto.GatewayRetryKey;
import io.raftmq.client.wire.proto.GatewayRetryRequest;
import io.raftmq.client.wire.proto.GatewayRetryRequest.Action;
import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Tells partitions which sends may have been stored without their clients learning of it. Use it on the connection's event loop. */
final class UnansweredSends {
    /** A response this young may be lost when its connection breaks. */
    private static final int IN_TRANSIT_MS = 1_000;

    private static final int MAX_PER_CONNECTION = 1_024;
    private static final Duration MARK_TIMEOUT = Duration.ofSeconds(3);

    private final GatewayContext context;
    /** The responses in transit, by half of their key's hash, oldest first. */
    private final Map<ClientConnection, Map<Long, Answered>> connections = new ConcurrentHashMap<>();

    /** @param unregisters whether the client announces its shutdown on this connection, so that any other end of it is a failure */
    private record Answered(GroupId partition, GatewayRetryKey key, boolean unregisters) {}

    UnansweredSends(GatewayContext context) {
        this.context = context;
    }

    /** The response to a stored send is about to be written. */
    void answering(Exchange exchange, GroupId partition, GatewayRetryKey key) {
        ClientConnection connection = exchange.connection();
        if (!connection.isOpen()) {
            mark(connection, partition, List.of(key));
            return;
        }
        Map<Long, Answered> recent = of(connection);
        Answered answered =
                new Answered(partition, key, exchange.request().language().equals("JAVA") && !connection.isVipPort());
        recent.put(key.getLow(), answered);
        if (recent.size() > MAX_PER_CONNECTION) {
            recent.remove(recent.keySet().iterator().next());
        }
        var unused = connection
                .loop()
                .schedule(() -> recent.remove(key.getLow(), answered), IN_TRANSIT_MS, TimeUnit.MILLISECONDS);
    }

    boolean wasJustAnswered(ClientConnection connection, GatewayRetryKey key) {
        return connections.getOrDefault(connection, Map.of()).containsKey(key.getLow());
    }

    /** A client that shuts down retries nothing. */
    void unregistered(Exchange exchange) {
        Map<Long, Answered> recent = connections.get(exchange.connection());
        if (recent != null) {
            recent.clear();
        }
    }

    /** If this fails, a retry is stored again. */
    void mark(ClientConnection connection, GroupId partition, List<GatewayRetryKey> keys) {
        GatewayRetryRequest mark = GatewayRetryRequest.newBuilder()
                .setAction(Action.MARK_UNANSWERED)
                .addAllKeys(keys)
                .build();
        var unused = context.node()
                .callAsNode(
                        connection.loop(), RetryKeys.request(partition, mark).withTimeout(MARK_TIMEOUT));
    }

    private Map<Long, Answered> of(ClientConnection connection) {
        Map<Long, Answered> recent = connections.get(connection);
        if (recent == null) {
            recent = new LinkedHashMap<>();
            connections.put(connection, recent);
            connection.onClose(() -> closed(connection));
        }
        return recent;
    }

    private void closed(ClientConnection connection) {
        Map<Long, Answered> recent = Objects.requireNonNull(connections.remove(connection));
        // A node that stops in good order delivers its responses.
        if (context.nodes().self().serving()) {
            recent.values().stream()
                    .filter(Answered::unregisters)
                    .collect(Collectors.groupingBy(
                            Answered::partition, Collectors.mapping(Answered::key, Collectors.toList())))
                    .forEach((partition, keys) -> mark(connection, partition, keys));
        }
    }
}
