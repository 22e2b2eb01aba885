package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The offset that each client last asked for in a queue. A client that asks on a VIP port pulls on another connection, and names
 * neither itself nor a group, so those offsets are kept for its host, and only for a minute. Thread-safe.
 */
final class GivenOffsets<Q> {
    private static final int MAX_BY_HOST = 16_384;
    private static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ConnectionMemory<Q, Long> byConnection = new ConnectionMemory<>();

    /** Oldest first. */
    private final Map<Key<Q>, Given> byHost = new LinkedHashMap<>();

    private record Key<Q>(InetAddress host, Q queue) {}

    private record Given(long offset, long nanos) {}

    void put(ClientConnection connection, Q queue, long offset) {
        if (!connection.isVipPort()) {
            byConnection.put(connection, queue, offset);
            return;
        }
        Key<Q> key = new Key<>(connection.remote().getAddress(), queue);
        synchronized (byHost) {
            byHost.remove(key);
            byHost.put(key, new Given(offset, System.nanoTime()));
            if (byHost.size() > MAX_BY_HOST) {
                byHost.remove(byHost.keySet().iterator().next());
            }
        }
    }

    @Nullable
    Long get(ClientConnection connection, Q queue) {
        Long own = byConnection.get(connection, queue);
        if (own != null) {
            return own;
        }
        synchronized (byHost) {
            Given given = byHost.get(new Key<>(connection.remote().getAddress(), queue));
            return given == null || System.nanoTime() - given.nanos() > KEEP_NANOS ? null : given.offset();
        }
    }
}
