package io.raftmq.broker.monitor.export;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftmq.broker.metrics.TransactionCounters;

/** The metrics of transactions. */
final class TransactionMetrics {
    private TransactionMetrics() {}

    static void register(MeterRegistry registry, NodeView node) {
        FeatureCounts<TransactionCounters> counts =
                new FeatureCounts<>(registry, node.counters().transactions(), "raftmq.transactions.", "");
        counts.add("begun", "Half messages stored", TransactionCounters::begun);
        counts.add("committed", "End-transaction requests that resulted in a commit", TransactionCounters::committed);
        counts.add(
                "rolledback", "End-transaction requests that resulted in a rollback", TransactionCounters::rolledBack);
        counts.add(
                "expired",
                "Transactions rolled back because they were not resolved in time",
                TransactionCounters::expired);
        counts.add("checks", "Transaction checks sent to producers", TransactionCounters::asked);
        counts.add("refused", "End-transaction requests that were rejected", TransactionCounters::refused);
        Gauge.builder("raftmq.transactions.open", node, TransactionMetrics::open)
                .description("Unresolved transactions, in partitions this node leads")
                .register(registry);
    }

    private static double open(NodeView node) {
        return node.partitions().all().stream()
                .filter(partition -> partition.status().leads())
                .mapToLong(partition -> partition.status().openTransactions())
                .sum();
    }
}
