package io.raftmq.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group's settings. Null leaves a setting unchanged. A change reaches all partitions shortly afterwards and
 * applies to later failures; messages already in retry backoff keep their redelivery time.
 *
 * @param retry the backoff after a failed attempt; default {@link RetryPolicy#rocketMqLadder()}
 * @param maxAttempts the maximum number of deliveries, 1 to 10,000; default 16. Each leader change can add one delivery
 * @param whenExhausted what happens after the last attempt fails; default DEAD_LETTER
 * @param consumeTimeout the lease of consumers that do not set their own, 1 s to 12 h; default 15 min. It is renewed
 *     while a listener runs, and its expiry counts as a failed attempt
 * @param deadLetterRetention how long dead letters are kept, at least 1 s, or negative for no limit; default 3 days,
 *     or the cluster's retention time if that is longer
 * @param expiredTo what happens to a message whose time to live has expired; default NOWHERE
 * @param paused see {@link Admin#pauseGroup}. Null in the description of a group that is not paused
 * @param defaults the release whose defaults the group has, such as {@code 0.2.0}, or {@code cluster} to follow the cluster again.
 *     Null in the description of a group that follows the cluster
 */
public record GroupSettings(
        @Nullable RetryPolicy retry,
        @Nullable Integer maxAttempts,
        @Nullable WhenExhausted whenExhausted,
        @Nullable Duration consumeTimeout,
        @Nullable Duration deadLetterRetention,
        @Nullable ExpiredTo expiredTo,
        @Nullable Boolean paused,
        @Nullable String defaults) {

    /** What happens to a message after its last attempt fails. */
    public enum WhenExhausted {
        /** It moves to the group's dead letter queue. */
        DEAD_LETTER,
        /** It is retried forever, with the policy's last delay. */
        BLOCK
    }

    /** What happens to a message whose time to live has expired. */
    public enum ExpiredTo {
        /** It is dropped. */
        NOWHERE,
        /** It moves to the group's dead letter queue. */
        DEAD_LETTER
    }

    private static final GroupSettings UNCHANGED = new GroupSettings(null, null, null, null, null, null);

    /** Leaves {@code defaults} null. */
    public GroupSettings(
            @Nullable RetryPolicy retry,
            @Nullable Integer maxAttempts,
            @Nullable WhenExhausted whenExhausted,
            @Nullable Duration consumeTimeout,
            @Nullable Duration deadLetterRetention,
            @Nullable ExpiredTo expiredTo,
            @Nullable Boolean paused) {
        this(retry, maxAttempts, whenExhausted, consumeTimeout, deadLetterRetention, expiredTo, paused, null);
    }

    /** Leaves {@code paused} and {@code defaults} null. */
    public GroupSettings(
            @Nullable RetryPolicy retry,
            @Nullable Integer maxAttempts,
            @Nullable WhenExhausted whenExhausted,
            @Nullable Duration consumeTimeout,
            @Nullable Duration deadLetterRetention,
            @Nullable ExpiredTo expiredTo) {
        this(retry, maxAttempts, whenExhausted, consumeTimeout, deadLetterRetention, expiredTo, null);
    }

    /** Returns settings that change nothing, as a starting point for the {@code with} methods. */
    public static GroupSettings unchanged() {
        return UNCHANGED;
    }

    public GroupSettings withRetry(RetryPolicy value) {
        return new GroupSettings(
                value, maxAttempts, whenExhausted, consumeTimeout, deadLetterRetention, expiredTo, paused, defaults);
    }

    public GroupSettings withMaxAttempts(int value) {
        return new GroupSettings(
                retry, value, whenExhausted, consumeTimeout, deadLetterRetention, expiredTo, paused, defaults);
    }

    public GroupSettings withWhenExhausted(WhenExhausted value) {
        return new GroupSettings(
                retry, maxAttempts, value, consumeTimeout, deadLetterRetention, expiredTo, paused, defaults);
    }

    public GroupSettings withConsumeTimeout(Duration value) {
        return new GroupSettings(
                retry, maxAttempts, whenExhausted, value, deadLetterRetention, expiredTo, paused, defaults);
    }

    public GroupSettings withDeadLetterRetention(Duration value) {
        return new GroupSettings(retry, maxAttempts, whenExhausted, consumeTimeout, value, expiredTo, paused, defaults);
    }

    public GroupSettings withExpiredTo(ExpiredTo value) {
        return new GroupSettings(
                retry, maxAttempts, whenExhausted, consumeTimeout, deadLetterRetention, value, paused, defaults);
    }

    public GroupSettings withPaused(boolean value) {
        return new GroupSettings(
                retry, maxAttempts, whenExhausted, consumeTimeout, deadLetterRetention, expiredTo, value, defaults);
    }

    public GroupSettings withDefaults(String release) {
        return new GroupSettings(
                retry, maxAttempts, whenExhausted, consumeTimeout, deadLetterRetention, expiredTo, paused, release);
    }
}
