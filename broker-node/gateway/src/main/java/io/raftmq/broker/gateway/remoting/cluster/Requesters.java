package io.raftmq.broker.gateway.remoting.cluster;

import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import java.util.LinkedHashMap;
import java.util.Map;

/** The connections that sent the latest request messages. A reply names only a client id, which is not unique. Thread-safe. */
final class Requesters {
    private static final int MAX_REMEMBERED = 16_384;
    private static final int MAX_CORRELATION_CHARS = 128;

    /** Connection numbers, oldest first. */
    private final Map<Key, Long> connections = new LinkedHashMap<>();

    private record Key(String clientId, String correlationId) {}

    synchronized void add(ClientConnection connection, String correlationId) {
        if (correlationId.length() <= MAX_CORRELATION_CHARS) {
            connections.putIfAbsent(new Key(connection.clientId(), correlationId), connection.number());
        }
        if (connections.size() > MAX_REMEMBERED) {
            connections.remove(connections.keySet().iterator().next());
        }
    }

    /** The connection's number, or 0. */
    synchronized long find(String clientId, String correlationId) {
        return connections.getOrDefault(new Key(clientId, correlationId), 0L);
    }
}
