package io.raftmq.client.wire.text;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes durations: 250ms, 1h30m, 1.5h, 2 weeks, PT30S, 0, and none or -1 for no limit. Case is ignored. */
public final class Durations {
    /** The value of {@code none}. */
    public static final Duration UNLIMITED = Duration.ofMillis(-1);

    private static final Pattern TERM = Pattern.compile("\\G(\\d{1,19}(?:\\.\\d{1,9})?)\\s*([a-z]+)\\s*");
    private static final long SECOND = 1_000;
    private static final long MINUTE = 60 * SECOND;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;

    private Durations() {}

    /** @throws ValueException also for a number without a unit: some brokers read it as seconds, others as milliseconds */
    public static Duration parse(String text) {
        String lower = text.strip().toLowerCase(Locale.ROOT);
        if (Sizes.isUnlimited(lower)) {
            return UNLIMITED;
        } else if (lower.matches("0+")) {
            return Duration.ZERO;
        } else if (lower.matches("\\d+")) {
            String examples = lower.length() <= 3 ? "%1$sd, %1$sh, %1$sm, %1$ss or %1$sms" : "%1$ss or %1$sms";
            throw new ValueException(
                    text, "is not a valid duration: it has no unit; write " + examples.formatted(lower));
        }
        BigDecimal millis = lower.startsWith("p") ? iso(text) : sum(text, lower);
        if (millis.stripTrailingZeros().scale() > 0) {
            throw new ValueException(text, "is not a whole number of milliseconds");
        }
        try {
            return Duration.ofMillis(millis.longValueExact());
        } catch (ArithmeticException e) {
            throw new ValueException(text, "is too large");
        }
    }

    /** For the retention of messages that are already stored. It refuses {@code 6M}, which would delete them if months were meant. */
    public static Duration parseLifetime(String text) {
        if (looksLikeMonths(text)) {
            throw minutesOrMonths(text);
        }
        return parse(text);
    }

    public static ValueException minutesOrMonths(String text) {
        return new ValueException(
                text, "could mean minutes or months; write minutes as m, and months in days, such as 180d");
    }

    /** The warning for a text that {@link #looksLikeMonths}. */
    public static String readAsMinutes(String text) {
        return "'" + text + "' is read as minutes; write m to confirm that, or months in days";
    }

    public static boolean looksLikeMonths(String text) {
        return text.strip().matches("[\\d.]+\\s*M");
    }

    /** The shorter of one unit (36h, 90s) and several (1h30m, 2d3h5s); none if the duration is negative. */
    public static String format(Duration duration) {
        long millis = duration.toMillis();
        if (duration.isNegative()) {
            return "none";
        } else if (millis == 0) {
            return "0s";
        }
        long[] units = {DAY, HOUR, MINUTE, SECOND, 1};
        String[] names = {"d", "h", "m", "s", "ms"};
        StringBuilder terms = new StringBuilder();
        String single = "";
        long rest = millis;
        for (int i = 0; rest > 0; i++) {
            if (rest >= units[i]) {
                terms.append(rest / units[i]).append(names[i]);
                rest %= units[i];
                single = millis / units[i] + names[i];
            }
        }
        return single.length() <= terms.length() ? single : terms.toString();
    }

    private static BigDecimal sum(String text, String lower) {
        Matcher term = TERM.matcher(lower);
        BigDecimal millis = BigDecimal.ZERO;
        long previousUnit = Long.MAX_VALUE;
        int end = 0;
        while (term.find()) {
            long unit = unit(text, term.group(2));
            if (unit >= previousUnit) {
                throw invalid(text);
            }
            millis = millis.add(new BigDecimal(term.group(1)).multiply(BigDecimal.valueOf(unit)));
            previousUnit = unit;
            end = term.end();
        }
        if (end == 0 || end < lower.length()) {
            throw invalid(text);
        }
        return millis;
    }

    private static long unit(String text, String name) {
        return switch (name) {
            case "ms", "msec", "millis", "millisecond", "milliseconds" -> 1;
            case "s", "sec", "secs", "second", "seconds" -> SECOND;
            case "m", "min", "mins", "minute", "minutes" -> MINUTE;
            case "h", "hr", "hrs", "hour", "hours" -> HOUR;
            case "d", "day", "days" -> DAY;
            case "w", "week", "weeks" -> 7 * DAY;
            default -> throw invalid(text);
        };
    }

    private static BigDecimal iso(String text) {
        try {
            Duration duration = Duration.parse(text.strip());
            if (duration.isNegative()) {
                throw invalid(text);
            }
            return BigDecimal.valueOf(duration.getSeconds())
                    .add(BigDecimal.valueOf(duration.getNano(), 9))
                    .movePointRight(3);
        } catch (DateTimeParseException e) {
            throw invalid(text);
        }
    }

    private static ValueException invalid(String text) {
        return new ValueException(text, "is not a valid duration; use 250ms, 5s, 10m, 1h30m or 3d");
    }
}
