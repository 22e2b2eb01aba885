package io.raftmq.broker.admin;

import io.micrometer.core.instrument.MeterRegistry;

/** The metrics of the log's reads past the page cache. */
final class DirectReadMetrics {
    private DirectReadMetrics() {}

    static void register(MeterRegistry registry, NodeView node) {
        FeatureCounts<NodeView> counts = new FeatureCounts<>(registry, node, "raftmq.log.direct.read.", "");
        counts.add(
                "bytes",
                "Bytes read past the page cache",
                n -> n.store().directReads().bytes());
        counts.add(
                "without.memory",
                "Entries left to the page cache, since answers that had not left yet held the memory to read them into",
                n -> n.store().directReads().withoutMemory());
        counts.add(
                "failed",
                "Entries left to the page cache, since reading past it failed",
                n -> n.store().directReads().failed());
    }
}
