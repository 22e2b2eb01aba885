package io.raftmq.broker.monitor.export;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftmq.broker.gateway.FrontEnd;
import io.raftmq.broker.partition.model.group.LaneCounts;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** The node's metrics, read when they are asked for; few, and named after what they count. */
public final class NodeMetrics implements AutoCloseable {
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmMetrics jvm = new JvmMetrics(registry);

    public NodeMetrics(NodeView node) {
        count(
                "raftmq.stored.messages",
                "Messages stored by partitions this node leads",
                node,
                n -> n.counters().storedMessages());
        count(
                "raftmq.stored.bytes",
                "Bytes of batches stored by partitions this node leads",
                node,
                n -> n.counters().storedBytes());
        count(
                "raftmq.served.bytes",
                "Bytes of batches sent to consumers",
                node,
                n -> n.counters().servedBytes());
        DurationMetrics.register(
                registry,
                "raftmq_send_seconds",
                "Latency of successful sends from request to response, in partitions this node leads",
                node.counters().sends());
        DurationMetrics.register(
                registry,
                "raftmq_log_write_seconds",
                "Latency of CommitLog writes, including fsync where required",
                node.store().logWrites());
        DurationMetrics.register(
                registry,
                "raftmq_timers_lateness_seconds",
                "Lateness of each release of delayed messages, by its earliest message",
                node.counters().timers().lateness());
        registry.getPrometheusRegistry().register(new LabeledMetrics(node));
        CapacityMetrics.register(registry, node);
        TransactionMetrics.register(registry, node);
        count(
                "raftmq.damaged.reads",
                "Reads refused because stored bytes failed their CRC check",
                node,
                n -> n.counters().damagedReads());
        count(
                "raftmq.partition.refused",
                "Requests refused by a partition's limits (backpressure)",
                node,
                n -> n.counters().refused());
        count(
                "raftmq.expired.messages",
                "Messages not delivered to a group because their time to live expired",
                node,
                n -> n.counters().expired());
        count(
                "raftmq.timers.fired",
                "Delayed messages released to their queue",
                node,
                n -> n.counters().timers().firedMessages());
        count(
                "raftmq.timers.cancelled",
                "Delayed messages cancelled",
                node,
                n -> n.counters().timers().cancelledMessages());
        count(
                "raftmq.timers.full.chunks",
                "Timer releases that reached the batch limit",
                node,
                n -> n.counters().timers().fullChunks());
        count(
                "raftmq.timers.late.ms",
                "Total lateness of delayed messages, in milliseconds",
                node,
                n -> n.counters().timers().lateMs());
        gauge(
                "raftmq.timers.late.most.ms",
                "Maximum lateness of a delayed message since startup",
                node,
                n -> n.counters().timers().mostLateMs());
        gauge(
                "raftmq.timers.pending",
                "Delayed messages not yet due, in partitions this node leads",
                node,
                NodeMetrics::pendingTimers);
        count(
                "raftmq.carried.bytes",
                "Bytes of batches rewritten at the log's end because they are still referenced",
                node,
                n -> n.counters().timers().carriedBytes());
        count(
                "raftmq.net.requests",
                "Requests received",
                node,
                n -> n.server().counters().requests());
        count(
                "raftmq.net.refused",
                "Requests and connections refused by the node's limits (backpressure)",
                node,
                n -> n.server().counters().refused());
        count(
                "raftmq.net.malformed",
                "Connections closed because of a protocol error",
                node,
                n -> n.server().counters().malformed());
        count(
                "raftmq.access.logins",
                "Successful logins",
                node,
                n -> n.access().counters().logins());
        count(
                "raftmq.access.logins.failed",
                "Logins that failed because of a wrong user name or password",
                node,
                n -> n.access().counters().failedLogins());
        count(
                "raftmq.access.refused",
                "Requests refused as unauthenticated or unauthorized",
                node,
                n -> n.access().counters().refused());
        FilterMetrics.register(registry, node.counters().filters());
        count(
                "raftmq.dedupe.repeats",
                "Messages not stored because their dedupe key was a duplicate",
                node,
                n -> n.counters().repeatedMessages());
        count(
                "raftmq.quota.refused.sends",
                "Sends throttled by a quota",
                node,
                n -> n.quotas().refusedSends());
        count(
                "raftmq.quota.refused.receives",
                "Receives and fetches throttled by a quota",
                node,
                n -> n.quotas().refusedReceives());
        count(
                "raftmq.catch.up.held.back.seconds",
                "Seconds for which catch-up reads were throttled in favor of producers",
                node,
                n -> n.counters().heldBackSeconds());
        DirectReadMetrics.register(registry, node);
        ScrubMetrics.register(registry, node.store().scrubber());
        BuildMetrics.register(registry);
        MachineMetrics.register(registry, node);
        StateCheckMetrics.register(registry, node);
        ClaimMetrics.register(registry, node.counters().claims());
        StoryMetrics.register(registry, node.counters().stories());
        RetryMetrics.register(registry, node);
        ReplicaMetrics.register(registry, node);
        for (FrontEnd<?> front : node.frontEnds().all()) {
            String prefix = "raftmq." + front.protocol() + ".";
            gauge(prefix + "connections", "Open connections of " + front.clientName(), node, n -> front.connections());
            for (FrontEnd.Count each : front.counts()) {
                count(
                        prefix + each.name(),
                        each.description(),
                        node,
                        n -> each.value().getAsLong());
            }
        }
        gauge(
                "raftmq.net.connections",
                "Open connections",
                node,
                n -> n.server().openConnections());
        gauge(
                "raftmq.net.request.bytes",
                "Bytes of requests in flight",
                node,
                n -> n.server().requestBytes());
        gauge(
                "raftmq.partitions",
                "Partitions with a replica on this node",
                node,
                n -> n.partitions().all().size());
        gauge("raftmq.partitions.led", "Partitions this node leads", node, NodeMetrics::led);
        gauge(
                "raftmq.partitions.quarantined",
                "Offline replicas: corrupt, or failed and waiting for a restart",
                node,
                n -> n.host().quarantined().size());
        gauge(
                "raftmq.requests.waiting",
                "Requests in flight, in partitions this node leads",
                node,
                n -> n.partitions().all().stream()
                        .mapToInt(partition -> partition.waitingRequests())
                        .sum());
        gauge(
                "raftmq.lanes.busy",
                "FIFO message groups with outstanding messages",
                node,
                n -> lanes(n, LaneCounts::busy));
        gauge(
                "raftmq.lanes.blocked",
                "FIFO message groups whose first message is in retry backoff",
                node,
                n -> lanes(n, LaneCounts::blocked));
        gauge(
                "raftmq.lanes.parked.messages",
                "Messages waiting for earlier messages of their FIFO message group",
                node,
                n -> lanes(n, LaneCounts::parked));
        gauge(
                "raftmq.disk.used.percent",
                "Disk usage, or usage of the CommitLog's size limit if that is higher",
                node,
                n -> n.disk().usedPercent());
        count(
                "raftmq.state.flushes",
                "RocksDB flushes requested by the node",
                node,
                n -> n.store().stats().stateFlushes());
        gauge(
                "raftmq.log.bytes",
                "Bytes of the CommitLog on disk",
                node,
                n -> n.store().stats().logBytes());
        gauge(
                "raftmq.metadata.index",
                "Raft index of the last metadata entry applied on this node",
                node,
                n -> n.meta().image().index());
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

    private void count(String name, String description, NodeView node, ToDoubleFunction<NodeView> value) {
        FunctionCounter.builder(name, node, value).description(description).register((MeterRegistry) registry);
    }

    private void gauge(String name, String description, NodeView node, ToDoubleFunction<NodeView> value) {
        Gauge.builder(name, node, value).description(description).register(registry);
    }
}
