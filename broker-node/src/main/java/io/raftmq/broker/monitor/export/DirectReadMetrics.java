package io.raftmq.broker.monitor.export;

import io.micrometer.core.instrument.MeterRegistry;

/** The metrics of the log's reads past the page cache. */
final class DirectReadMetrics {
    private DirectReadMetrics() {}

    static void register(MeterRegistry registry, NodeView node) {
        FeatureCounts<NodeView> counts = new FeatureCounts<>(registry, node, "raftmq.log.direct.read.", "");
        counts.add(
                "bytes",
                "Bytes read with direct I/O",
                n -> n.store().directReads().bytes());
        counts.add(
                "without.memory",
                "Entries read through the page cache because responses in flight held all direct read buffers",
                n -> n.store().directReads().withoutMemory());
        counts.add(
                "failed",
                "Entries read through the page cache because the direct read failed",
                n -> n.store().directReads().failed());
    }
}
