package peers;

import java.util.List;
import java.util.Locale;

/** The values of one figure, one a round, smallest first. */
record Spread(List<Double> values) {
    Spread {
        values = values.stream().sorted().toList();
    }

    double median() {
        return (values.get((values.size() - 1) / 2) + values.get(values.size() / 2)) / 2;
    }

    /** In Markdown. */
    String text() {
        return values.size() == 1
                ? number(median())
                : number(values.get(0)) + " / **" + number(median()) + "** / " + number(values.get(values.size() - 1));
    }

    static String number(double value) {
        return String.format(Locale.ROOT, Math.abs(value) >= 100 ? "%,.0f" : Math.abs(value) >= 10 ? "%.1f" : "%.2f", value);
    }
}
