package io.raftmq.broker.gateway.remoting.cluster;

import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.metrics.Refusal;
import io.raftmq.client.wire.proto.GatewayClient;
import io.raftmq.client.wire.proto.GatewayClientChanges;
import io.raftmq.client.wire.proto.GatewayConsumer;
import io.raftmq.client.wire.proto.GatewayStatusRequest;
import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.limit.LimitUsage;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What the connections to this node have announced, with a log of the changes for the other nodes. Not thread-safe. */
final class LocalClients {
    /** All of them must fit one response to another node. */
    private static final long MAX_BYTES = 6 << 20;

    private static final int MAX_REMOVED = 4_096;
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(120);

    private final long run = new SecureRandom().nextLong() | 1;
    private final Map<String, Entry> clients = new HashMap<>();

    /** The last change of each client id, present or removed, by version. */
    private final TreeMap<Long, String> changes = new TreeMap<>();

    private final LinkedHashMap<String, Long> removed = new LinkedHashMap<>();
    private long version;
    private long forgottenUpTo;
    private long bytes;

    private record Heard(GatewayClient info, ClientConnection connection, long nanos) {}

    private static final class Entry {
        /** By number, oldest first. */
        final Map<Long, Heard> connections = new LinkedHashMap<>();

        List<GatewayClient> published = List.of();
        long version;
    }

    /** Grows with each change. */
    long version() {
        return version;
    }

    /** The registrations with that id, oldest first. */
    List<GatewayClient> get(String id) {
        Entry entry = clients.get(id);
        return entry == null ? List.of() : entry.published;
    }

    @Nullable
    GatewayClient get(String id, long connection) {
        Heard heard = find(id, connection);
        return heard == null ? null : heard.info();
    }

    @Nullable
    ClientConnection connection(String id, long connection) {
        Heard heard = find(id, connection);
        return heard == null ? null : heard.connection();
    }

    private @Nullable Heard find(String id, long connection) {
        Entry entry = clients.get(id);
        return entry == null ? null : entry.connections.get(connection);
    }

    /** Replaces what the connection has announced under this id. Returns whether that was nothing so far. */
    boolean heard(GatewayClient client, ClientConnection connection) {
        GatewayClient known = get(client.getId(), client.getConnection());
        GatewayClient.Builder next =
                client.toBuilder().setSinceMs(known == null ? client.getChangedMs() : known.getSinceMs());
        if (client.getNameServerPort() && hasBrokerConnection(client)) {
            next.clearConsumers();
        }
        GatewayClient info = next.build();
        if (known != null
                && known.equals(next.setChangedMs(known.getChangedMs()).build())) {
            info = known;
        }
        if (bytes + info.getSerializedSize() - (known == null ? 0 : known.getSerializedSize()) > MAX_BYTES) {
            throw new RefusedException(
                            ResponseCode.SYSTEM_BUSY,
                            "the subscriptions of this node's clients have reached their limit of " + MAX_BYTES
                                    + " bytes. " + Limit.CLASSIC_SUBSCRIPTIONS.advice())
                    .as(Refusal.Kind.LIMIT);
        }
        Entry entry = clients.computeIfAbsent(client.getId(), id -> new Entry());
        entry.connections.put(client.getConnection(), new Heard(info, connection, System.nanoTime()));
        if (known == null && !client.getNameServerPort()) {
            entry.connections.replaceAll((number, other) -> other.info().getNameServerPort()
                            && other.info().getUser().equals(client.getUser())
                    ? new Heard(other.info().toBuilder().clearConsumers().build(), other.connection(), other.nanos())
                    : other);
        }
        publish(client.getId(), entry);
        return known == null;
    }

    /**
     * A consumer announces itself on every broker port, and also on a name server port while that is the second broker of its
     * route. The latter registration would be a duplicate, and would not be withdrawn once the route has changed.
     */
    private boolean hasBrokerConnection(GatewayClient client) {
        return get(client.getId()).stream()
                .anyMatch(other -> !other.getNameServerPort() && other.getUser().equals(client.getUser()));
    }

    void remove(String id, long connection) {
        Entry entry = clients.get(id);
        if (entry != null && entry.connections.remove(connection) != null) {
            publish(id, entry);
        }
    }

    private void publish(String id, Entry entry) {
        List<GatewayClient> now =
                entry.connections.values().stream().map(Heard::info).toList();
        if (now.equals(entry.published)) {
            return;
        }
        bytes += size(now) - size(entry.published);
        changes.remove(Objects.requireNonNullElse(removed.remove(id), entry.version));
        entry.published = now;
        entry.version = ++version;
        changes.put(version, id);
        if (now.isEmpty()) {
            clients.remove(id);
            removed.put(id, version);
        }
        if (removed.size() > MAX_REMOVED) {
            forgottenUpTo = Objects.requireNonNull(
                    removed.remove(removed.keySet().iterator().next()));
            changes.remove(forgottenUpTo);
        }
    }

    private static long size(List<GatewayClient> registrations) {
        return registrations.stream()
                .mapToLong(GatewayClient::getSerializedSize)
                .sum();
    }

    void measure(LimitUsage usage) {
        usage.add(Limit.CLASSIC_SUBSCRIPTIONS, bytes, MAX_BYTES);
    }

    List<GatewayClient> silent() {
        long now = System.nanoTime();
        return clients.values().stream()
                .flatMap(entry -> entry.connections.values().stream())
                .filter(heard -> now - heard.nanos() > SILENCE_NANOS)
                .map(Heard::info)
                .toList();
    }

    GatewayClientChanges changesSince(GatewayStatusRequest known) {
        boolean complete = known.getRun() != run || known.getVersion() < forgottenUpTo;
        GatewayClientChanges.Builder result = GatewayClientChanges.newBuilder()
                .setRun(run)
                .setVersion(version)
                .setComplete(complete);
        for (String id :
                changes.tailMap(complete ? 0 : known.getVersion(), false).values()) {
            List<GatewayClient> registrations = get(id);
            if (!registrations.isEmpty()) {
                result.addAllChanged(known.getByConnection() ? registrations : List.of(merged(registrations)));
            } else if (!complete) {
                result.addRemoved(id);
            }
        }
        return result.build();
    }

    /** A node of 0.2.0 knows one client and one user for each id. It is told of the groups of the id's first user. */
    private static GatewayClient merged(List<GatewayClient> registrations) {
        GatewayClient.Builder all = registrations.get(0).toBuilder();
        SortedSet<String> producers = new TreeSet<>();
        SortedMap<String, GatewayConsumer> consumers = new TreeMap<>();
        for (GatewayClient each : registrations) {
            if (each.getUser().equals(all.getUser())) {
                all.setChangedMs(Math.max(all.getChangedMs(), each.getChangedMs()));
                producers.addAll(each.getProducerGroupsList());
                each.getConsumersList().forEach(consumer -> consumers.put(consumer.getGroup(), consumer));
            }
        }
        return all.clearProducerGroups()
                .addAllProducerGroups(producers)
                .clearConsumers()
                .addAllConsumers(consumers.values())
                .build();
    }
}
