package io.raftmq.broker.gateway.remoting.cluster;

import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.client.wire.proto.GatewayClient;
import io.raftmq.client.wire.proto.GatewayClientChanges;
import io.raftmq.client.wire.proto.GatewayConsumer;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The RocketMQ clients connected to any node, and the members of their groups. A client is a member while any node has it, so
 * the death of one node causes no rebalance. Thread-safe.
 */
public final class ClientDirectory {
    private static final long EXPIRE_EVERY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Used instead of a node id: the client has lost its node and has not appeared at another yet. */
    private static final int NO_NODE = -1;

    private final int nodeId;
    private final LocalClients local = new LocalClients();
    private final ClientClaims claims = new ClientClaims();
    /** By client id, then by the node that reports it. All reports of one id have the same user. */
    private final Map<String, SortedMap<Integer, GatewayClient>> reports = new HashMap<>();

    private final Map<String, SortedMap<String, Member>> consumers = new HashMap<>();
    private final Map<String, SortedSet<String>> producers = new HashMap<>();
    private final Map<String, Long> orphanedUntilNanos = new HashMap<>();
    private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();
    private long expiredNanos = System.nanoTime();

    /** A client as a member of one consumer group. */
    public record Member(GatewayClient client, GatewayConsumer consumer) {
        public String id() {
            return client.getId();
        }
    }

    public ClientDirectory(int nodeId) {
        this.nodeId = nodeId;
    }

    /**
     * The listener gets the name of each consumer group that has members now, and later of each whose members or subscriptions
     * change. It runs under this object's lock.
     */
    public synchronized void onGroupChange(Consumer<String> listener) {
        listeners.add(listener);
        consumers.keySet().forEach(listener);
    }

    /** @throws RefusedException if another user has the client id, or the node has no memory for more subscriptions */
    public void heartbeat(GatewayClient client, ClientConnection connection) {
        String id = client.getId();
        boolean newConnection;
        synchronized (this) {
            newConnection = local.heard(claim(client), connection);
            report(nodeId, id, local.get(id));
        }
        if (newConnection) {
            connection.onClose(() -> closed(id, connection));
        }
    }

    /**
     * Call this before acting on a client id that a request names.
     *
     * @param user empty for an anonymous client
     * @throws RefusedException if a connected client of another user has the id
     */
    public synchronized void requireOwner(String id, String user) {
        GatewayClient owner = client(id);
        if (owner != null && !owner.getUser().equals(user)) {
            throw new RefusedException(
                    ResponseCode.NO_PERMISSION,
                    "client id " + RefusedException.quote(id)
                            + " is in use by another user; give this client another instanceName");
        }
    }

    private GatewayClient claim(GatewayClient client) {
        String id = client.getId();
        requireOwner(id, client.getUser());
        GatewayClient known = local.get(id);
        if (known != null && !known.getUser().equals(client.getUser())) {
            local.remove(id);
        }
        GatewayClient owner = client(id);
        return client.toBuilder()
                .setSinceMs(owner == null ? client.getChangedMs() : owner.getSinceMs())
                .build();
    }

    private synchronized void closed(String id, ClientConnection connection) {
        local.closed(id, connection);
        report(nodeId, id, local.get(id));
    }

    /** Takes a client out of a producer group, a consumer group, or both; an empty name matches none. */
    public synchronized void unregister(String id, String producerGroup, String consumerGroup) {
        GatewayClient known = local.get(id);
        if (known != null) {
            local.update(known.toBuilder()
                    .clearProducerGroups()
                    .addAllProducerGroups(known.getProducerGroupsList().stream()
                            .filter(group -> !group.equals(producerGroup))
                            .toList())
                    .clearConsumers()
                    .addAllConsumers(known.getConsumersList().stream()
                            .filter(consumer -> !consumer.getGroup().equals(consumerGroup))
                            .toList())
                    .build());
            report(nodeId, id, local.get(id));
        }
    }

    /** The members of a consumer group, by client id. */
    public synchronized List<Member> members(String group) {
        return List.copyOf(
                consumers.getOrDefault(group, Collections.emptySortedMap()).values());
    }

    public synchronized @Nullable Member member(String group, String clientId) {
        return consumers.getOrDefault(group, Collections.emptySortedMap()).get(clientId);
    }

    public synchronized Set<String> consumerGroups() {
        return Set.copyOf(consumers.keySet());
    }

    /** The ids of a producer group's clients, sorted. */
    public synchronized List<String> producers(String group) {
        return List.copyOf(producers.getOrDefault(group, Collections.emptySortedSet()));
    }

    public synchronized Set<String> producerGroups() {
        return Set.copyOf(producers.keySet());
    }

    public synchronized @Nullable GatewayClient client(String id) {
        SortedMap<Integer, GatewayClient> byNode = reports.get(id);
        return byNode == null ? null : byNode.getOrDefault(nodeId, byNode.get(byNode.firstKey()));
    }

    /** The clients that send heartbeats to this node. */
    public synchronized List<GatewayClient> localClients() {
        return reports.values().stream()
                .map(byNode -> byNode.get(nodeId))
                .filter(Objects::nonNull)
                .toList();
    }

    /** The nodes that a client sends heartbeats to, in ascending order. */
    public synchronized List<Integer> nodesOf(String id) {
        return reports.getOrDefault(id, Collections.emptySortedMap()).keySet().stream()
                .filter(node -> node != NO_NODE)
                .toList();
    }

    /** An open connection of the client to this node, if it has one. */
    public synchronized @Nullable ClientConnection connection(String id) {
        return reports.getOrDefault(id, Collections.emptySortedMap()).containsKey(nodeId) ? local.connection(id) : null;
    }

    synchronized GatewayClientChanges changesSince(long run, long version) {
        return local.changesSince(run, version);
    }

    synchronized void apply(int node, GatewayClientChanges changes) {
        changes.getChangedList().forEach(client -> report(node, client.getId(), client));
        changes.getRemovedList().forEach(id -> report(node, id, null));
        if (changes.getComplete()) {
            keepOnly(
                    node,
                    changes.getChangedList().stream().map(GatewayClient::getId).collect(Collectors.toSet()));
        }
    }

    synchronized void forgetNode(int node) {
        keepOnly(node, Set.of());
    }

    /** The clients that only this node has stay members until they appear at any node, or until the deadline. */
    synchronized void keepClientsOf(int node, long untilNanos) {
        for (SortedMap<Integer, GatewayClient> byNode : List.copyOf(reports.values())) {
            GatewayClient client = byNode.get(node);
            if (client != null && nodesOf(client.getId()).size() == 1) {
                orphanedUntilNanos.put(client.getId(), untilNanos);
                report(NO_NODE, client.getId(), client);
            }
        }
    }

    private void dropOrphan(String id) {
        if (orphanedUntilNanos.remove(id) != null) {
            report(NO_NODE, id, null);
        }
    }

    private void keepOnly(int node, Set<String> ids) {
        List.copyOf(reports.keySet()).stream().filter(id -> !ids.contains(id)).forEach(id -> report(node, id, null));
    }

    /** Removes the clients whose heartbeats have stopped. */
    synchronized void expire() {
        Map.copyOf(orphanedUntilNanos).forEach((id, until) -> {
            if (System.nanoTime() - until >= 0) {
                dropOrphan(id);
            }
        });
        if (System.nanoTime() - expiredNanos >= EXPIRE_EVERY_NANOS) {
            expiredNanos = System.nanoTime();
            for (String id : local.silent()) {
                local.remove(id);
                report(nodeId, id, null);
            }
        }
    }

    private void report(int node, String id, @Nullable GatewayClient client) {
        SortedMap<Integer, GatewayClient> byNode = claims.update(node, id, client);
        SortedMap<Integer, GatewayClient> before = byNode.isEmpty() ? reports.remove(id) : reports.put(id, byNode);
        if (!byNode.equals(before)) {
            reindex(id, before == null ? List.of() : List.copyOf(before.values()), byNode);
        }
        if (client != null && node != NO_NODE) {
            dropOrphan(id);
        }
    }

    /** A client sends the same heartbeat to every node, so the newest report holds. */
    private void reindex(String id, List<GatewayClient> before, SortedMap<Integer, GatewayClient> byNode) {
        Map<String, Member> now = new HashMap<>();
        byNode.values().stream()
                .sorted(Comparator.comparingLong(GatewayClient::getChangedMs))
                .forEach(client -> client.getConsumersList()
                        .forEach(consumer -> now.put(consumer.getGroup(), new Member(client, consumer))));
        Set<String> groups = new HashSet<>(now.keySet());
        for (GatewayClient client : before) {
            client.getConsumersList().forEach(consumer -> groups.add(consumer.getGroup()));
            client.getProducerGroupsList()
                    .forEach(group -> producers.computeIfPresent(
                            group, (key, ids) -> ids.remove(id) && ids.isEmpty() ? null : ids));
        }
        byNode.values()
                .forEach(client -> client.getProducerGroupsList()
                        .forEach(group -> producers
                                .computeIfAbsent(group, key -> new TreeSet<>())
                                .add(id)));
        for (String group : groups) {
            SortedMap<String, Member> members = consumers.computeIfAbsent(group, key -> new TreeMap<>());
            Member member = now.get(group);
            Member previous = member == null ? members.remove(id) : members.put(id, member);
            if (members.isEmpty()) {
                consumers.remove(group);
            }
            if (previous == null || member == null || !previous.consumer().equals(member.consumer())) {
                listeners.forEach(listener -> listener.accept(group));
            }
        }
    }
}
