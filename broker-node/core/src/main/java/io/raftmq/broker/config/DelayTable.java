package io.raftmq.broker.config;

import io.raftmq.client.wire.text.Durations;
import io.raftmq.client.wire.text.ValueException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The delays of RocketMQ's levels, from level 1. Not a public API. */
public record DelayTable(List<Long> delaysMs) {
    public static final String STANDARD_TEXT = "1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h";
    public static final DelayTable STANDARD = parse(STANDARD_TEXT);

    private static final int MAX_DAYS = 365;

    /** Reads durations that are separated by spaces or commas, or throws {@link ValueException}. */
    public static DelayTable parse(String text) {
        List<Long> delaysMs = new ArrayList<>();
        for (String level : text.strip().split("\\s*,\\s*|\\s+", -1)) {
            Duration delay = Durations.parse(level);
            if (delay.isNegative() || delay.compareTo(Duration.ofDays(MAX_DAYS)) > 0) {
                throw new ValueException(level, "is not a delay of at most " + MAX_DAYS + " days");
            }
            delaysMs.add(delay.toMillis());
        }
        return new DelayTable(List.copyOf(delaysMs));
    }

    /** The level that applies: 0 for none, and the last one for any above it. */
    public int clamp(long level) {
        return (int) Math.max(0, Math.min(delaysMs.size(), level));
    }

    /** The delay of a level of at least 1. */
    public long delayMs(int level) {
        return delaysMs.get(clamp(level) - 1);
    }
}
