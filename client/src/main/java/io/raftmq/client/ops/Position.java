package io.raftmq.client.ops;

import io.raftmq.client.StartFrom;
import io.raftmq.client.wire.text.ValueException;
import java.time.Instant;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Where a reset moves a group.
 *
 * @param partition null for all partitions
 * @param start null if the position is {@code offset}, which needs a partition or a lite topic
 */
public record Position(
        @Nullable Integer partition, @Nullable StartFrom start, long offset) {
    /**
     * Reads earliest, latest or a time. With a partition, a number is an offset.
     *
     * @param times reads a time; only the front end knows the caller's zone
     * @param naming the format of a parameter's name in errors, such as {@code --%s}
     */
    public static Position parse(
            String text, @Nullable Integer partition, Function<String, Instant> times, String naming) {
        if (partition == null || text.isEmpty() || !text.chars().allMatch(Character::isDigit)) {
            return new Position(partition, parseStart(text, times, naming), -1);
        }
        try {
            return new Position(partition, null, Long.parseLong(text));
        } catch (NumberFormatException e) {
            throw new ValueException(
                    text,
                    "is not an offset; with " + naming.formatted("partition") + ", " + naming.formatted("to")
                            + " takes a number");
        }
    }

    /** The same for a lite topic, which lies in one partition. */
    public static Position parseLite(String text, Function<String, Instant> times, String naming) {
        return text.matches("[0-9]{1,18}")
                ? new Position(null, null, Long.parseLong(text))
                : new Position(null, parseStart(text, times, naming), -1);
    }

    /** Reads earliest, latest or a time. */
    public static StartFrom parseStart(String text, Function<String, Instant> times) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "earliest" -> StartFrom.earliest();
            case "latest" -> StartFrom.latest();
            default -> StartFrom.time(times.apply(text));
        };
    }

    /** The same, with an error that names the alternatives to a time. */
    public static StartFrom parseStart(String text, Function<String, Instant> times, String naming) {
        try {
            return parseStart(text, times);
        } catch (ValueException e) {
            String hint = text.matches("\\d{1,7}")
                    ? " (an offset needs " + naming.formatted("partition") + ")"
                    : "; or use earliest or latest";
            throw new IllegalArgumentException(e.getMessage() + hint, e);
        }
    }
}
