package io.raftmq.rocketmq.ageing;

import java.util.List;

/** The means of a series in each third of a run. */
record Thirds(double first, double middle, double last) {
    private static final double LEAST_RATE = 0.8;

    static Thirds of(List<Double> series) {
        int third = series.size() / 3;
        return new Thirds(
                mean(series.subList(0, third)),
                mean(series.subList(third, series.size() - third)),
                mean(series.subList(series.size() - third, series.size())));
    }

    boolean keepsItsRate() {
        return last > 0 && last >= LEAST_RATE * first;
    }

    private static double mean(List<Double> values) {
        return values.stream().mapToDouble(Double::doubleValue).average().orElseThrow();
    }
}
