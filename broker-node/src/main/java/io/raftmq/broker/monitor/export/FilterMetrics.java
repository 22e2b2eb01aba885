package io.raftmq.broker.monitor.export;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftmq.broker.metrics.FilterCounters;

/** What filters have done, for scrapers. */
final class FilterMetrics {
    private FilterMetrics() {}

    static void register(MeterRegistry registry, FilterCounters filters) {
        FeatureCounts<FilterCounters> counts = new FeatureCounts<>(registry, filters, "raftmq.filter.", "");
        counts.add("examined", "Messages evaluated by a filter", FilterCounters::examined);
        counts.add("passed", "Messages that matched a filter", FilterCounters::passed);
        counts.add(
                "skipped.unread",
                "Messages skipped without a read, using their batch's tag summary",
                FilterCounters::skippedUnread);
        counts.add("unreadable", "Batches that a filter could not decode", FilterCounters::unreadable);
        counts.add("nanos", "Nanoseconds spent reading and evaluating messages for filters", FilterCounters::nanos);
    }
}
