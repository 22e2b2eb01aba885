package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A map for each connection, which ends with it. Use a connection's entries on its event loop. Once the node has too many, a
 * connection with more than its share forgets its least recently used one for each that it adds.
 */
public final class ConnectionMemory<K, V> {
    private static final int MAX_ENTRIES = 65_536;
    private static final int SHARE = 16;

    private final Map<ClientConnection, Map<K, V>> connections = new ConcurrentHashMap<>();
    private final AtomicInteger entries = new AtomicInteger();
    private final BiConsumer<K, V> closed;

    public ConnectionMemory() {
        this((key, value) -> {});
    }

    /** @param closed gets the entries of a connection that has ended */
    ConnectionMemory(BiConsumer<K, V> closed) {
        this.closed = closed;
    }

    public @Nullable V get(ClientConnection connection, K key) {
        Map<K, V> own = connections.get(connection);
        return own == null ? null : own.get(key);
    }

    public void put(ClientConnection connection, K key, V value) {
        if (!connection.isOpen()) {
            return;
        }
        Map<K, V> own = connections.get(connection);
        if (own == null) {
            own = new LinkedHashMap<>(SHARE, 0.75f, true);
            connections.put(connection, own);
            connection.onClose(() -> {
                Map<K, V> last = Objects.requireNonNull(connections.remove(connection));
                entries.addAndGet(-last.size());
                last.forEach(closed);
            });
        }
        if (own.put(key, value) == null && entries.incrementAndGet() > MAX_ENTRIES && own.size() > SHARE) {
            remove(connection, own.keySet().iterator().next());
        }
    }

    public void remove(ClientConnection connection, K key) {
        Map<K, V> own = connections.get(connection);
        if (own != null && own.remove(key) != null) {
            entries.decrementAndGet();
        }
    }
}
