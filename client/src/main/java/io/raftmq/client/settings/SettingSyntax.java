package io.raftmq.client.settings;

import io.raftmq.client.RetryPolicy;
import io.raftmq.client.wire.text.Durations;
import io.raftmq.client.wire.text.Sizes;
import io.raftmq.client.wire.text.ValueException;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and writes the values of topic and group settings. Invalid text is refused with a {@link ValueException}. */
public final class SettingSyntax {
    private SettingSyntax() {}

    /** Reads {@code 10s}, {@code 1s,5s,1m}, {@code 1s*2..10m} or {@code rocketmq}. */
    public static RetryPolicy retryPolicy(String text) {
        int factor = text.indexOf('*');
        int max = text.indexOf("..");
        try {
            if (text.equals("rocketmq")) {
                return RetryPolicy.rocketMqLadder();
            } else if (factor > 0 && max > factor) {
                return RetryPolicy.exponential(
                        Durations.parse(text.substring(0, factor)),
                        Double.parseDouble(text.substring(factor + 1, max)),
                        Durations.parse(text.substring(max + 2)));
            }
            return RetryPolicy.ladder(
                    Stream.of(text.split(",", -1)).map(Durations::parse).toList());
        } catch (ValueException e) {
            throw e;
        } catch (IllegalArgumentException e) {
            throw new ValueException(
                    text, "is not a valid retry policy; use 10s, 1s,5s,1m or 1s*2..10m: " + e.getMessage());
        }
    }

    /** A policy as a person would type it; empty for null. */
    public static String shortText(@Nullable RetryPolicy policy) {
        if (policy == null) {
            return "";
        }
        return policy.equals(RetryPolicy.rocketMqLadder()) ? "rocketmq" : text(policy, Durations::format);
    }

    /** A policy as scripts expect it. */
    public static String stableText(RetryPolicy policy) {
        return text(policy, SettingSyntax::stableText);
    }

    /** A duration within a JSON string, where scripts expect only days, seconds or milliseconds. */
    public static String stableText(Duration duration) {
        long millis = duration.toMillis();
        if (duration.isNegative()) {
            return "none";
        } else if (millis % 86_400_000 == 0 && millis > 0) {
            return millis / 86_400_000 + "d";
        } else if (millis % 1_000 == 0) {
            return millis / 1_000 + "s";
        }
        return millis + "ms";
    }

    private static String text(RetryPolicy policy, Function<Duration, String> bound) {
        if (policy instanceof RetryPolicy.Exponential growing) {
            return bound.apply(growing.initial()) + "*" + growing.multiplier() + ".." + bound.apply(growing.max());
        }
        List<Duration> delays = ((RetryPolicy.Ladder) policy).delays();
        return String.join(",", delays.stream().map(Durations::format).toList());
    }

    /** A small number needs its unit: {@code 10} instead of {@code 10GiB} would delete nearly everything. */
    public static long retentionBytes(String text) {
        long bytes = Sizes.parse(text);
        String number = text.strip();
        if (bytes > 1 && bytes <= 1_024 && number.matches("\\d+")) {
            throw new ValueException(
                    text, "has no unit; write " + number + "GiB or " + number + "MiB, or " + number + "B for bytes");
        }
        return bytes;
    }

    /** Zero for {@code off}. A typed zero is refused, since it could also mean that nothing stays local. */
    public static Duration localRetention(String text) {
        if (text.strip().equalsIgnoreCase("off")) {
            return Duration.ZERO;
        }
        Duration time = Durations.parse(text);
        if (time.isZero()) {
            throw new ValueException(text, "is ambiguous; write off to stop uploads, or a time such as 10m");
        }
        return time;
    }

    /** A size beyond an int is left for the broker to refuse, which names its limit. */
    public static int maxMessageBytes(String text) {
        return (int) Math.min(Integer.MAX_VALUE, Sizes.parse(text));
    }

    /** A number of messages; -1 for {@code none}. Zero is refused, since it could mean no limit or no lag. */
    public static long backlogLimit(String text) {
        String value = text.strip();
        if (value.equalsIgnoreCase("none") || value.equals("-1")) {
            return -1;
        } else if (!value.matches("[1-9][0-9]{0,17}")) {
            throw new ValueException(
                    text, "is not a backlog limit; write a positive number of messages, such as 100000, or none");
        }
        return Long.parseLong(value);
    }
}
