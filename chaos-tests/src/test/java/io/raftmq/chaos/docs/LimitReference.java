package io.raftmq.chaos.docs;

import io.raftmq.broker.config.Setting;
import io.raftmq.meta.limit.Limit;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The table of limits. Its text is in {@link #TEMPLATE}, where each value is a placeholder in braces: {@code setting}
 * and a key, or {@code count}, {@code bytes} or {@code time} and the {@linkplain Constants#number path of a constant}.
 * {@code advice} stands for the list of gauges.
 */
final class LimitReference {
    static final String TEMPLATE = "chaos-tests/src/test/resources/limits.template";
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+) ?([^}]*)}");

    private LimitReference() {}

    static String markdown() {
        return PLACEHOLDER
                .matcher(Repository.read(TEMPLATE))
                .replaceAll(match -> Matcher.quoteReplacement(value(match.group(1), match.group(2))));
    }

    private static String value(String kind, String name) {
        return switch (kind) {
            case "setting" -> setting(name);
            case "advice" -> advice();
            case "count" -> count(Constants.number(name));
            case "bytes" -> scaled(Constants.number(name), new int[] {1_024, 1_024}, "bytes", "KiB", "MiB");
            case "time" -> scaled(Constants.number(name), new int[] {1_000, 60, 60, 24}, "ms", "s", "min", "h", "d");
            default -> throw new AssertionError(TEMPLATE + " has a placeholder of the unknown kind " + kind);
        };
    }

    private static String advice() {
        StringBuilder table = new StringBuilder(Markdown.header("`limit`", "What to do"));
        for (Limit limit : Limit.values()) {
            table.append(Markdown.row("`" + limit.id() + "`", Markdown.text(limit.advice())));
        }
        return table.toString();
    }

    private static String setting(String key) {
        return Arrays.stream(Setting.values())
                .filter(setting -> setting.key().equals(key))
                .findFirst()
                .flatMap(Setting::defaultText)
                .map(value -> "`" + key + "=" + value + "`")
                .orElseThrow(() -> new AssertionError(key + " is not a setting with a default"));
    }

    /** In the largest unit that needs no rounding. */
    private static String scaled(long value, int[] factors, String... units) {
        long rest = value;
        int unit = 0;
        while (unit < factors.length && rest % factors[unit] == 0) {
            rest /= factors[unit++];
        }
        return count(rest) + " " + units[unit];
    }

    private static String count(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }
}
