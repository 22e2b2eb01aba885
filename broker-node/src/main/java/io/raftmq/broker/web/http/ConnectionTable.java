package io.raftmq.broker.web.http;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Bounds the open connections and the memory they hold. At a limit it closes the connection that has waited longest for its
 * client, so a new one, which may be a health check, is always served. Owned by the event loop.
 */
final class ConnectionTable {
    private static final long MIN_BUDGET = 32 << 20;

    private final int maxConnections;
    private final long budget;

    /** Connections that are idle, reading or writing, oldest first; not those whose handler is running. */
    private final Set<HttpConnection> waiting = new LinkedHashSet<>();

    private final Map<HttpConnection, Integer> writing = new LinkedHashMap<>();
    private int open;
    private long requestBytes;
    private long responseBytes;

    ConnectionTable(int maxConnections, int maxRequestBytes) {
        this.maxConnections = maxConnections;
        this.budget = Math.max(MIN_BUDGET, 2L * maxRequestBytes);
    }

    void opened() {
        open++;
        if (open > maxConnections && !waiting.isEmpty()) {
            HttpConnection oldest = waiting.iterator().next();
            waiting.remove(oldest);
            oldest.evict(HttpError.busy(
                    "the node has " + maxConnections + " HTTP connections (http.max-connections); retry later"));
        }
    }

    void closed(HttpConnection connection) {
        open--;
        waiting.remove(connection);
    }

    void waitsForClient(HttpConnection connection) {
        waiting.remove(connection);
        waiting.add(connection);
    }

    void waitsForHandler(HttpConnection connection) {
        waiting.remove(connection);
    }

    boolean reserveRequest(int bytes) {
        if (requestBytes + bytes > budget) {
            return false;
        }
        requestBytes += bytes;
        return true;
    }

    void releaseRequest(int bytes) {
        requestBytes -= bytes;
    }

    /** Makes room for a response without messages by closing the connections that have been slowest to read theirs. */
    void writing(HttpConnection connection, int bytes) {
        while (responseBytes > budget && !writing.isEmpty()) {
            HttpConnection slowest = writing.keySet().iterator().next();
            written(slowest);
            slowest.close();
        }
        writing.put(connection, bytes);
        responseBytes += bytes;
    }

    void written(HttpConnection connection) {
        Integer bytes = writing.remove(connection);
        responseBytes -= bytes == null ? 0 : bytes;
    }
}
