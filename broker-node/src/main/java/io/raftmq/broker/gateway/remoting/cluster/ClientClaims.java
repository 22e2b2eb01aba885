package io.raftmq.broker.gateway.remoting.cluster;

import io.raftmq.client.wire.proto.GatewayClient;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which user a client id belongs to. Two nodes that have not heard from each other can accept the same id from
 * different users; then all nodes prefer the user who had it first. Not thread-safe.
 */
final class ClientClaims {
    private static final Comparator<GatewayClient> OLDEST_FIRST =
            Comparator.comparingLong(GatewayClient::getSinceMs).thenComparing(GatewayClient::getUser);

    private final Map<String, Map<Integer, GatewayClient>> claims = new HashMap<>();

    /**
     * Records what a node reports about a client id.
     *
     * @param client null if the node no longer has the client
     * @return the reports of the id's owner, by node
     */
    SortedMap<Integer, GatewayClient> update(int node, String id, @Nullable GatewayClient client) {
        Map<Integer, GatewayClient> byNode = claims.computeIfAbsent(id, key -> new TreeMap<>());
        if (client == null) {
            byNode.remove(node);
        } else {
            byNode.put(node, client);
        }
        SortedMap<Integer, GatewayClient> owned = new TreeMap<>(byNode);
        byNode.values().stream()
                .min(OLDEST_FIRST)
                .ifPresentOrElse(
                        first -> owned.values()
                                .removeIf(other -> !other.getUser().equals(first.getUser())),
                        () -> claims.remove(id));
        return owned;
    }
}
