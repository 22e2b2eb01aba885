package io.raftmq.broker.gateway.remoting.cluster;

import io.raftmq.client.wire.proto.GatewayRoutes;
import io.raftmq.client.wire.proto.GatewayStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Which nodes are named in the routes that clients hold. A producer cannot be told to fetch a new route, so a stopping node waits until
 * no route names it. Each node knows the connections that ask it for routes, and reports on them to the others. Thread-safe.
 */
public final class RouteHolders {
    private static final int DEFAULT_POLL_MS = 30_000;
    private static final int LATE_POLL_MS = 2_000;
    /** Closer requests belong to the same poll. */
    private static final int MIN_POLL_MS = 200;
    /** A starting client asks several times, so fewer intervals say nothing about its polls. */
    private static final int MIN_INTERVALS = 3;
    /** A younger connection may be a tool's. */
    private static final int MIN_AGE_MS = 1_000;

    private final LongSupplier clockMs;
    private final long keepMs;
    private final Map<Long, Holder> holders = new HashMap<>();
    private final Map<Integer, Report> reports = new HashMap<>();
    /** Until when clients may hold a route to this node from a process that has stopped or is silent, by its run. */
    private final Map<Long, Long> orphansUntilMs = new HashMap<>();

    private final int nodeId;
    private boolean closed;

    /** What is known about routes to this node. */
    public enum Verdict {
        NAMED,
        /** A node cannot tell, or no client polls any. Connected clients may have their routes from elsewhere. */
        UNKNOWN,
        NOT_NAMED
    }

    /** @param routes null from a node before 0.3.0 */
    private record Report(long run, @Nullable GatewayRoutes routes, long heardMs) {}

    private static final class Holder {
        final long firstMs;
        /** The first topic that it asked for, by which its polls are timed. */
        final int topicHash;

        Set<Integer> named = Set.of();
        long askedMs;
        long polledMs;
        long longestIntervalMs;
        int intervals;

        Holder(int topicHash, long nowMs) {
            this.topicHash = topicHash;
            this.firstMs = nowMs;
            this.polledMs = nowMs;
        }
    }

    RouteHolders(int nodeId, Duration drainTime, LongSupplier clockMs) {
        this.nodeId = nodeId;
        this.clockMs = clockMs;
        // A client that waits for a frozen node polls late.
        this.keepMs = Math.max(drainTime.toMillis(), 2L * DEFAULT_POLL_MS);
    }

    /** Records a route that a connection was given. Returns true for its first. */
    synchronized boolean gave(long connection, String topic, Set<Integer> named) {
        long now = clockMs.getAsLong();
        boolean first = !holders.containsKey(connection);
        Holder holder = holders.computeIfAbsent(connection, number -> new Holder(topic.hashCode(), now));
        holder.named = named;
        holder.askedMs = now;
        if (holder.topicHash == topic.hashCode() && now - holder.polledMs >= MIN_POLL_MS) {
            holder.longestIntervalMs = Math.min(keepMs, Math.max(holder.longestIntervalMs, now - holder.polledMs));
            holder.intervals++;
            holder.polledMs = now;
        }
        return first;
    }

    synchronized void disconnected(long connection) {
        if (!closed) {
            holders.remove(connection);
        }
    }

    /** The clients that this node disconnects as it stops still hold their routes. */
    synchronized void close() {
        closed = true;
    }

    /** @param serving the nodes that the next route would name */
    synchronized GatewayRoutes report(Set<Integer> serving) {
        long now = clockMs.getAsLong();
        Set<Integer> named = new HashSet<>();
        long intervalMs = 0;
        for (Holder holder : holders.values()) {
            if (now - holder.askedMs <= keepMs) {
                named.addAll(holder.named);
                if (now - holder.firstMs >= MIN_AGE_MS) {
                    intervalMs = Math.max(
                            intervalMs,
                            Math.max(holder.longestIntervalMs, holder.intervals < MIN_INTERVALS ? DEFAULT_POLL_MS : 0));
                }
            }
        }
        if (!named.isEmpty()) {
            named.addAll(serving);
        }
        return GatewayRoutes.newBuilder()
                .addAllNamedNodes(named)
                .setPollIntervalMs((int) intervalMs)
                .build();
    }

    synchronized void heard(int peer, GatewayStatus status) {
        long run = status.getClients().getRun();
        Report before = reports.get(peer);
        if (before != null && before.run() != run) {
            lost(peer);
        }
        orphansUntilMs.remove(run);
        reports.put(peer, new Report(run, status.hasRoutes() ? status.getRoutes() : null, clockMs.getAsLong()));
    }

    /** The peer's clients appear at other nodes only with their next poll. */
    synchronized void lost(int peer) {
        Report last = reports.remove(peer);
        if (last == null) {
            return;
        }
        GatewayRoutes routes = last.routes();
        if (routes == null || routes.getNamedNodesList().contains(nodeId)) {
            int intervalMs =
                    routes == null || routes.getPollIntervalMs() == 0 ? DEFAULT_POLL_MS : routes.getPollIntervalMs();
            forgetOldOrphans();
            orphansUntilMs.put(last.run(), last.heardMs() + intervalMs + LATE_POLL_MS);
        }
    }

    private void forgetOldOrphans() {
        orphansUntilMs.values().removeIf(until -> until < clockMs.getAsLong());
    }

    /** For a node that has left the routes. */
    public synchronized Verdict verdict() {
        List<GatewayRoutes> all = new ArrayList<>(List.of(report(Set.of())));
        forgetOldOrphans();
        boolean complete = orphansUntilMs.isEmpty();
        for (Report report : reports.values()) {
            GatewayRoutes routes = report.routes();
            if (routes == null) {
                complete = false;
            } else {
                all.add(routes);
            }
        }
        if (all.stream().anyMatch(routes -> routes.getNamedNodesList().contains(nodeId))) {
            return Verdict.NAMED;
        }
        return complete && all.stream().anyMatch(routes -> routes.getPollIntervalMs() > 0)
                ? Verdict.NOT_NAMED
                : Verdict.UNKNOWN;
    }
}
