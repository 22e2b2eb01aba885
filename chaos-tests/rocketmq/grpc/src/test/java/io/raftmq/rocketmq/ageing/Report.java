package io.raftmq.rocketmq.ageing;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The samples of a run, and the verdicts on them. */
final class Report {
    private final Map<Resource, Map<String, List<Double>>> resources = new EnumMap<>(Resource.class);
    private final Map<String, List<Double>> rates = new LinkedHashMap<>();

    record Row(String label, Thirds thirds, boolean passed) {}

    void add(Resource resource, String where, double value) {
        resources
                .computeIfAbsent(resource, absent -> new TreeMap<>())
                .computeIfAbsent(where, absent -> new ArrayList<>())
                .add(value);
    }

    void addRate(String flow, double perSecond) {
        rates.computeIfAbsent(flow, absent -> new ArrayList<>()).add(perSecond);
    }

    List<String> failures() {
        return rows().stream().filter(row -> !row.passed()).map(Row::label).toList();
    }

    String table() {
        StringBuilder text =
                new StringBuilder(String.format("%-32s %10s %10s %10s%n", "mean by third", "first", "middle", "last"));
        for (Row row : rows()) {
            Thirds thirds = row.thirds();
            text.append(String.format(
                    Locale.ROOT,
                    "%-32s %,10.1f %,10.1f %,10.1f  %s%n",
                    row.label(),
                    thirds.first(),
                    thirds.middle(),
                    thirds.last(),
                    row.passed() ? "ok" : "FAILED"));
        }
        return text.toString();
    }

    private List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        resources.forEach((resource, places) -> places.forEach((where, series) -> {
            Thirds thirds = Thirds.of(series);
            rows.add(new Row(resource.label + ", " + where, thirds, resource.levelsOff(thirds)));
        }));
        rates.forEach((flow, series) -> {
            Thirds thirds = Thirds.of(series);
            rows.add(new Row(flow, thirds, thirds.keepsItsRate()));
        });
        return rows;
    }
}
