package io.raftmq.broker.admin;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.raftmq.store.Durations;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** The labeled metrics of one scrape. Nothing stays registered, so a series disappears with what it describes. */
final class Families {
    private final List<MetricSnapshot> families = new ArrayList<>();

    /** @param counts of each bucket, not cumulative */
    @SuppressWarnings("ArrayRecordComponent") // passed straight on
    record Histogram(double[] bounds, long[] counts, double sum) {
        static Histogram of(Durations durations) {
            return new Histogram(Durations.bounds(), durations.counts(), durations.sum());
        }
    }

    <T> void gauge(String name, String help, Map<Labels, T> rows, ToDoubleFunction<T> value) {
        GaugeSnapshot.Builder family = GaugeSnapshot.builder().name(name).help(help);
        rows.forEach(
                (labels, row) -> family.dataPoint(new GaugeDataPointSnapshot(value.applyAsDouble(row), labels, null)));
        families.add(family.build());
    }

    /** @param name without the suffix {@code _total} */
    <T> void counter(String name, String help, Map<Labels, T> rows, ToDoubleFunction<T> value) {
        CounterSnapshot.Builder family = CounterSnapshot.builder().name(name).help(help);
        rows.forEach((labels, row) ->
                family.dataPoint(new CounterDataPointSnapshot(value.applyAsDouble(row), labels, null, 0)));
        families.add(family.build());
    }

    <T> void histogram(String name, String help, Map<Labels, T> rows, Function<T, Histogram> value) {
        HistogramSnapshot.Builder family =
                HistogramSnapshot.builder().name(name).help(help);
        rows.forEach((labels, row) -> {
            Histogram histogram = value.apply(row);
            family.dataPoint(HistogramDataPointSnapshot.builder()
                    .labels(labels)
                    .classicHistogramBuckets(ClassicHistogramBuckets.of(histogram.bounds(), histogram.counts()))
                    .sum(histogram.sum())
                    .build());
        });
        families.add(family.build());
    }

    MetricSnapshots build() {
        return new MetricSnapshots(families);
    }
}
