package io.raftmq.broker.monitor.export;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.meta.model.Partition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/** What the cluster holds, and how the node's store and event loops cope with it. */
final class CapacityMetrics {
    private static final int MAX_DELAY_MS = 500;

    private CapacityMetrics() {}

    static void register(MeterRegistry registry, NodeView node) {
        gauge(
                registry,
                node,
                "raftmq.cluster.topics",
                "Topics in the cluster",
                n -> n.meta().image().topics().size());
        gauge(
                registry,
                node,
                "raftmq.cluster.groups",
                "Registered consumer groups in the cluster",
                n -> n.meta().image().groups().size());
        gauge(
                registry,
                node,
                "raftmq.cluster.partitions.moving",
                "Partitions in the cluster whose replicas are being moved",
                n -> n.meta().image().partitions().values().stream()
                        .filter(Partition::moving)
                        .count());
        gauge(
                registry,
                node,
                "raftmq.log.live.bytes",
                "Bytes of retained entries in the CommitLog",
                n -> n.store().stats().logBytesLive());
        gauge(
                registry,
                node,
                "raftmq.log.available.bytes",
                "Bytes that the CommitLog can still take",
                n -> n.store().stats().logBytesLeft());
        gauge(
                registry,
                node,
                "raftmq.state.bytes",
                "Bytes of RocksDB's files",
                n -> n.store().stats().stateBytes());
        gauge(
                registry,
                node,
                "raftmq.event.loop.delay.seconds",
                "How long a task waited for the slowest partition event loop during this scrape, at most 0.5",
                CapacityMetrics::loopDelaySeconds);
        FeatureCounts<NodeView> counts = new FeatureCounts<>(registry, node, "raftmq.", "");
        counts.add(
                "state.write.stalls",
                "Times that a partition had to wait for RocksDB to accept a write",
                n -> n.counters().stateStalls.sum());
        counts.add(
                "proposals.refused",
                "Raft proposals rejected before they were appended",
                n -> n.store().stats().refusedProposals());
    }

    private static double loopDelaySeconds(NodeView node) {
        List<CompletableFuture<Long>> delays = node.partitions().all().stream()
                .map(PartitionRuntime::loop)
                .distinct()
                .map(CapacityMetrics::delayNanos)
                .toList();
        return delays.stream().mapToLong(CompletableFuture::join).max().orElse(0) / 1e9;
    }

    private static CompletableFuture<Long> delayNanos(Executor loop) {
        long submitted = System.nanoTime();
        return CompletableFuture.supplyAsync(() -> System.nanoTime() - submitted, loop)
                .completeOnTimeout(TimeUnit.MILLISECONDS.toNanos(MAX_DELAY_MS), MAX_DELAY_MS, TimeUnit.MILLISECONDS);
    }

    private static void gauge(
            MeterRegistry registry, NodeView node, String name, String help, ToDoubleFunction<NodeView> value) {
        Gauge.builder(name, node, value).description(help).register(registry);
    }
}
