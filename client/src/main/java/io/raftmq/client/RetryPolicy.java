package io.raftmq.client;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The backoff between a failed attempt and the redelivery, applied by the broker. Immutable. */
public sealed interface RetryPolicy {
    /**
     * Returns the default policy, which is RocketMQ's: 10 s, 30 s, each minute from 1 to 10 min, 20 min, 30 min, 1 h
     * and 2 h.
     */
    static RetryPolicy rocketMqLadder() {
        return new Ladder(Stream.of(10, 30, 60, 120, 180, 240, 300, 360, 420, 480, 540, 600, 1_200, 1_800, 3_600, 7_200)
                .map(Duration::ofSeconds)
                .toList());
    }

    /** Returns a policy with the same delay, 0 to 7 days, after every attempt. */
    static RetryPolicy fixed(Duration delay) {
        return new Ladder(List.of(delay));
    }

    /**
     * Returns a policy with one delay per attempt. It takes 1 to 64 delays of 0 to 7 days each, and the last one
     * repeats.
     */
    static RetryPolicy ladder(List<Duration> delays) {
        return new Ladder(delays);
    }

    /**
     * Returns a policy with exponential backoff.
     *
     * @param initial the delay after the first attempt, 1 ms to 7 days
     * @param multiplier the growth factor, 1 to 100
     * @param max the longest delay, from {@code initial} to 7 days
     */
    static RetryPolicy exponential(Duration initial, double multiplier, Duration max) {
        return new Exponential(initial, multiplier, max);
    }

    /** A policy with an explicit delay for each attempt. */
    record Ladder(List<Duration> delays) implements RetryPolicy {
        public Ladder {
            delays = List.copyOf(delays);
            Checks.between(delays.size(), 1, 64, "the number of retry delays");
            delays.forEach(delay -> Checks.between(delay, Duration.ZERO, Duration.ofDays(7), "a retry delay"));
        }
    }

    /** A policy with exponential backoff. */
    record Exponential(Duration initial, double multiplier, Duration max) implements RetryPolicy {
        public Exponential {
            Checks.between(initial, Duration.ofMillis(1), Duration.ofDays(7), "the initial delay");
            Checks.between(max, initial, Duration.ofDays(7), "the maximum delay");
            Checks.require(multiplier >= 1 && multiplier <= 100, "the multiplier must be 1 to 100, not " + multiplier);
        }
    }
}
