package io.raftmq.broker.gateway.remoting.cluster;

import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.client.wire.proto.GatewayClient;
import io.raftmq.client.wire.proto.GatewayClientChanges;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The clients that send heartbeats to this node, with a log of their changes for the other nodes. Not thread-safe. */
final class LocalClients {
    /** All of them must fit one response to another node. */
    private static final long MAX_BYTES = 6 << 20;

    private static final int MAX_REMOVED = 4_096;
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(120);

    private final long run = new SecureRandom().nextLong() | 1;
    private final Map<String, Entry> clients = new HashMap<>();
    /** The last change of each client, present or removed, by version. */
    private final TreeMap<Long, String> changes = new TreeMap<>();

    private final LinkedHashMap<String, Long> removed = new LinkedHashMap<>();
    private long version;
    private long forgottenUpTo;
    private long bytes;

    private static final class Entry {
        final Set<ClientConnection> connections = new LinkedHashSet<>();
        GatewayClient info = GatewayClient.getDefaultInstance();
        long version;
        long heardNanos;
    }

    @Nullable
    GatewayClient get(String id) {
        Entry entry = clients.get(id);
        return entry == null ? null : entry.info;
    }

    /** Records a heartbeat. Returns whether the connection is new for the client. */
    boolean heard(GatewayClient client, ClientConnection connection) {
        GatewayClient known = get(client.getId());
        if (bytes + client.getSerializedSize() - (known == null ? 0 : known.getSerializedSize()) > MAX_BYTES) {
            throw new RefusedException(
                    ResponseCode.SYSTEM_BUSY,
                    "the subscriptions of this node's clients have reached their limit of " + MAX_BYTES + " bytes");
        }
        Entry entry = clients.computeIfAbsent(client.getId(), id -> new Entry());
        entry.heardNanos = System.nanoTime();
        if (known == null
                || !known.getConsumersList().equals(client.getConsumersList())
                || !known.getProducerGroupsList().equals(client.getProducerGroupsList())) {
            update(client);
        }
        return entry.connections.add(connection);
    }

    /** Replaces the description of a client that is present. */
    void update(GatewayClient client) {
        Entry entry = Objects.requireNonNull(clients.get(client.getId()));
        bytes += client.getSerializedSize() - entry.info.getSerializedSize();
        changes.remove(entry.version);
        Long removedAt = removed.remove(client.getId());
        if (removedAt != null) {
            changes.remove(removedAt);
        }
        entry.info = client;
        entry.version = ++version;
        changes.put(version, client.getId());
    }

    /** A client is removed with its last connection. */
    void closed(String id, ClientConnection connection) {
        Entry entry = clients.get(id);
        if (entry != null && entry.connections.remove(connection) && entry.connections.isEmpty()) {
            remove(id);
        }
    }

    void remove(String id) {
        Entry entry = clients.remove(id);
        if (entry == null) {
            return;
        }
        bytes -= entry.info.getSerializedSize();
        changes.remove(entry.version);
        changes.put(++version, id);
        removed.put(id, version);
        if (removed.size() > MAX_REMOVED) {
            forgottenUpTo = Objects.requireNonNull(
                    removed.remove(removed.keySet().iterator().next()));
            changes.remove(forgottenUpTo);
        }
    }

    List<String> silent() {
        long now = System.nanoTime();
        return clients.entrySet().stream()
                .filter(client -> now - client.getValue().heardNanos > SILENCE_NANOS)
                .map(Map.Entry::getKey)
                .toList();
    }

    @Nullable
    ClientConnection connection(String id) {
        Entry entry = clients.get(id);
        return entry == null
                ? null
                : entry.connections.stream()
                        .filter(ClientConnection::isOpen)
                        .reduce((older, newer) -> newer)
                        .orElse(null);
    }

    GatewayClientChanges changesSince(long knownRun, long knownVersion) {
        boolean complete = knownRun != run || knownVersion < forgottenUpTo;
        GatewayClientChanges.Builder result = GatewayClientChanges.newBuilder()
                .setRun(run)
                .setVersion(version)
                .setComplete(complete);
        for (String id : changes.tailMap(complete ? 0 : knownVersion, false).values()) {
            GatewayClient client = get(id);
            if (client != null) {
                result.addChanged(client);
            } else if (!complete) {
                result.addRemoved(id);
            }
        }
        return result.build();
    }
}
