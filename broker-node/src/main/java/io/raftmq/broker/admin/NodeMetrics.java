package io.raftmq.broker.admin;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftmq.broker.api.ResponseMemory;
import io.raftmq.broker.gateway.FrontEnd;
import io.raftmq.broker.partition.model.group.LaneCounts;
import java.util.function.ToLongFunction;

/** The node's metrics, read when they are asked for; few, and named after what they count. */
public final class NodeMetrics implements AutoCloseable {
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmMetrics jvm = new JvmMetrics(registry);

    public NodeMetrics(NodeView node) {
        Meters meters = new Meters(registry, "raftmq.", "");
        meters.count(
                "stored.messages", "Messages stored by partitions this node leads", node.counters()::storedMessages);
        meters.count(
                "stored.bytes", "Bytes of batches stored by partitions this node leads", node.counters()::storedBytes);
        meters.count("served.bytes", "Bytes of batches sent to consumers", node.counters()::servedBytes);
        registry.getPrometheusRegistry().register(new LabeledMetrics(node));
        CapacityMetrics.register(meters, node);
        FeatureMetrics.register(meters, node);
        StoreMetrics.register(meters, node);
        meters.count(
                "damaged.reads",
                "Reads refused because stored bytes failed their CRC check",
                node.counters()::damagedReads);
        meters.count(
                "partition.refused",
                "Requests refused by a partition's limits (backpressure)",
                node.counters()::refused);
        meters.count(
                "expired.messages",
                "Messages not delivered to a group because their time to live expired",
                node.counters()::expired);
        meters.count(
                "timers.fired",
                "Delayed messages released to their queue",
                node.counters().timers()::firedMessages);
        meters.count(
                "timers.cancelled",
                "Delayed messages cancelled",
                node.counters().timers()::cancelledMessages);
        meters.count(
                "timers.full.chunks",
                "Timer releases that reached the batch limit",
                node.counters().timers()::fullChunks);
        meters.count(
                "timers.late.ms",
                "Total lateness of delayed messages, in milliseconds",
                node.counters().timers()::lateMs);
        meters.gauge(
                "timers.late.most.ms",
                "Maximum lateness of a delayed message since startup",
                node.counters().timers()::mostLateMs);
        meters.gauge(
                "timers.pending",
                "Delayed messages not yet due, in partitions this node leads",
                () -> pendingTimers(node));
        meters.count(
                "carried.bytes",
                "Bytes of batches rewritten at the log's end because they are still referenced",
                node.counters().timers()::carriedBytes);
        meters.count("net.requests", "Requests received", node.server().counters()::requests);
        meters.count(
                "net.refused",
                "Requests and connections refused by the node's limits (backpressure)",
                node.server().counters()::refused);
        meters.count(
                "net.malformed",
                "Connections closed because of a protocol error",
                node.server().counters()::malformed);
        meters.count("access.logins", "Successful logins", node.access().counters()::logins);
        meters.count(
                "access.logins.failed",
                "Logins that failed because of a wrong user name or password",
                node.access().counters()::failedLogins);
        meters.count(
                "access.refused",
                "Requests refused as unauthenticated or unauthorized",
                node.access().counters()::refused);
        meters.count(
                "dedupe.repeats",
                "Messages not stored because their dedupe key was a duplicate",
                node.counters()::repeatedMessages);
        meters.count("quota.refused.sends", "Sends throttled by a quota", node.quotas()::refusedSends);
        meters.count(
                "quota.refused.receives", "Receives and fetches throttled by a quota", node.quotas()::refusedReceives);
        meters.count(
                "catch.up.held.back.seconds",
                "Seconds for which catch-up reads were throttled in favor of producers",
                node.counters()::heldBackSeconds);
        BuildMetrics.register(registry);
        ReplicaMetrics.register(meters, node);
        for (FrontEnd<?> front : node.frontEnds().all()) {
            String prefix = front.protocol() + ".";
            meters.gauge(prefix + "connections", "Open connections of " + front.clientName(), front::connections);
            for (FrontEnd.Count each : front.counts()) {
                meters.count(prefix + each.name(), each.description(), each.value()::getAsLong);
            }
        }
        meters.gauge("net.connections", "Open connections", node.server()::openConnections);
        meters.gauge("net.request.bytes", "Bytes of requests in flight", node.server()::requestBytes);
        ResponseMemory responses = node.server().responses();
        meters.gauge("net.response.bytes", "Bytes reserved for responses with messages", responses::used);
        meters.gauge("net.response.limit.bytes", "The limit of those bytes, net.max-response-memory", responses::limit);
        meters.gauge("net.response.waiting", "Reads that are waiting for response memory", responses::waiting);
        meters.gauge(
                "partitions",
                "Partitions with a replica on this node",
                () -> node.partitions().all().size());
        meters.gauge("partitions.led", "Partitions this node leads", () -> led(node));
        meters.gauge(
                "partitions.quarantined",
                "Offline replicas: corrupt, or failed and waiting for a restart",
                () -> node.host().quarantined().size());
        meters.gauge(
                "requests.waiting",
                "Requests in flight, in partitions this node leads",
                () -> node.partitions().all().stream()
                        .mapToInt(partition -> partition.waitingRequests())
                        .sum());
        meters.gauge(
                "lanes.busy", "FIFO message groups with outstanding messages", () -> lanes(node, LaneCounts::busy));
        meters.gauge(
                "lanes.blocked",
                "FIFO message groups whose first message is in retry backoff",
                () -> lanes(node, LaneCounts::blocked));
        meters.gauge(
                "lanes.parked.messages",
                "Messages waiting for earlier messages of their FIFO message group",
                () -> lanes(node, LaneCounts::parked));
        meters.gauge(
                "disk.used.percent",
                "Disk usage, or usage of the CommitLog's size limit if that is higher",
                node.disk()::usedPercent);
        meters.count(
                "state.flushes",
                "RocksDB flushes requested by the node",
                () -> node.store().stats().stateFlushes());
        meters.gauge(
                "log.bytes",
                "Bytes of the CommitLog on disk",
                () -> node.store().stats().logBytes());
        meters.gauge(
                "metadata.index",
                "Raft index of the last metadata entry applied on this node",
                () -> node.meta().image().index());
    }

    /** All of them, as Prometheus reads them. */
    public String scrape() {
        jvm.register();
        return registry.scrape();
    }

    @Override
    public void close() {
        registry.close();
    }

    private static double pendingTimers(NodeView node) {
        return node.partitions().all().stream()
                .filter(partition -> partition.status().leads())
                .mapToLong(partition -> partition.status().pendingTimers())
                .sum();
    }

    private static double led(NodeView node) {
        return node.partitions().all().stream()
                .filter(partition -> partition.status().leads())
                .count();
    }

    /** Over all groups of the partitions led here, as of the scrape before. */
    private static double lanes(NodeView node, ToLongFunction<LaneCounts> of) {
        return node.partitions().all().stream()
                .mapToLong(partition -> of.applyAsLong(partition.laneCounts()))
                .sum();
    }
}
