package io.raftmq.broker.monitor.export;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.raftmq.store.Durations;

/** Histograms of what is timed where it happens. They go past Micrometer, whose own would have to be there before the store. */
final class DurationMetrics {
    private DurationMetrics() {}

    /** @param name as Prometheus shows it, the unit at its end */
    static void register(PrometheusMeterRegistry registry, String name, String description, Durations durations) {
        registry.getPrometheusRegistry()
                .register(() -> HistogramSnapshot.builder()
                        .name(name)
                        .help(description)
                        .dataPoint(HistogramDataPointSnapshot.builder()
                                .classicHistogramBuckets(
                                        ClassicHistogramBuckets.of(Durations.bounds(), durations.counts()))
                                .sum(durations.sum())
                                .build())
                        .build());
    }
}
