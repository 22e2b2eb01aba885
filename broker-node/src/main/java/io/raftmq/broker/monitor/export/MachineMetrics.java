package io.raftmq.broker.monitor.export;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

/** Faults of the machine that the node works around and an operator has to fix: a hung disk, a wrong clock. */
final class MachineMetrics {
    private MachineMetrics() {}

    static void register(MeterRegistry registry, NodeView node) {
        Gauge.builder("raftmq.disk.stalled.seconds", node, n -> n.store().diskStalledMillis() / 1000.0)
                .description("Duration of the CommitLog write or fsync in progress")
                .register(registry);
        Gauge.builder("raftmq.clock.offset.seconds", node, n -> n.store().clockOffsetMillis() / 1000.0)
                .description("How far this node's clock is ahead of the median of the other nodes' clocks")
                .register(registry);
    }
}
