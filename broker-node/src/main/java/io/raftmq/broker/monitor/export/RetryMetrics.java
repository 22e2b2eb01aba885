package io.raftmq.broker.monitor.export;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftmq.broker.metrics.RetryCounters;

/** The metrics of failed messages and dead letters. */
final class RetryMetrics {
    private RetryMetrics() {}

    static void register(MeterRegistry registry, NodeView node) {
        FeatureCounts<RetryCounters> counts =
                new FeatureCounts<>(registry, node.counters().retries(), "raftmq.", FeatureCounts.LED_HERE);
        counts.add("retry.failed", "Delivery attempts that a consumer reported as failed", RetryCounters::failed);
        counts.add("retry.timed.out", "Delivery attempts whose lease expired", RetryCounters::timedOut);
        counts.add("retry.kept", "Outstanding messages kept beyond their retention", RetryCounters::kept);
        counts.add("dead.letters.buried", "Messages dead-lettered", RetryCounters::buried);
        counts.add("dead.letters.resent", "Dead letters resent", RetryCounters::resent);
        counts.add("dead.letters.deleted", "Dead letters deleted", RetryCounters::dropped);
        counts.add("dead.letters.expired", "Dead letters expired by retention", RetryCounters::expired);
        Gauge.builder(
                        "raftmq.dead.letters",
                        node,
                        each -> each.partitions().all().stream()
                                .mapToLong(partition -> partition.status().deadLetters())
                                .sum())
                .description("Dead letters in partitions this node leads, updated every second")
                .register(registry);
    }
}
