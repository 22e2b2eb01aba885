package io.raftmq.client;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Options for {@link Claims#idempotent}. Immutable.
 *
 * @param group the consumer group; different groups process the same key independently
 * @param key extracts a message's key, or returns null if the message should always be processed. There is no default:
 *     start from {@link #byMessageId}, {@link #byKey} or {@link #byProperty}. An empty key stands for the message's id,
 *     and one above 1,024 bytes is claimed by its SHA-256 hash. It may be called more than once per delivery
 * @param lease how long a claim outlives a dead consumer, 1 s to 12 h; default 30 s. It is renewed while the listener
 *     runs
 * @param kept how long a key's success is remembered, 1 s to 7 days; default 1 h
 * @param waiting how long a delivery waits, blocking a listener thread, while another one processes the same key, zero
 *     to 1 min; default 1 s. After that it is retried later
 * @param maxProcessing how long a claim is renewed while the listener runs, 1 s to 7 days; default 15 min. After that
 *     the same key may be processed again, so set it to at least {@link PushConsumerOptions#maxProcessing()}
 * @param maxPendingSuccesses how many successes a push consumer may commit in the background while its threads go on,
 *     0 to 65,536; default 0. A crash repeats at most this many messages plus one per listener thread. A few thousand
 *     make a quick listener much faster. Successes are pipelined only where claims are batched: see
 *     {@link Claims#idempotent}
 */
public record IdempotentOptions(
        String group,
        Function<MessageView, @Nullable String> key,
        Duration lease,
        Duration kept,
        Duration waiting,
        Duration maxProcessing,
        int maxPendingSuccesses) {
    public IdempotentOptions {
        Checks.name(group, "group");
        Objects.requireNonNull(key, "key");
        Checks.between(lease, Duration.ofSeconds(1), Duration.ofHours(12), "lease");
        Checks.between(kept, Duration.ofSeconds(1), Duration.ofDays(7), "kept");
        Checks.between(waiting, Duration.ZERO, Duration.ofMinutes(1), "waiting");
        Checks.between(maxProcessing, Duration.ofSeconds(1), Duration.ofDays(7), "maxProcessing");
        Checks.between(maxPendingSuccesses, 0, 65_536, "maxPendingSuccesses");
    }

    /** Creates options with which each listener thread waits until its success is committed. */
    public IdempotentOptions(
            String group,
            Function<MessageView, @Nullable String> key,
            Duration lease,
            Duration kept,
            Duration waiting,
            Duration maxProcessing) {
        this(group, key, lease, kept, waiting, maxProcessing, 0);
    }

    /** Returns options that recognize only redeliveries of the same stored message. */
    public static IdempotentOptions byMessageId(String group) {
        return new IdempotentOptions(
                group,
                message -> message.id().toString(),
                Duration.ofSeconds(30),
                Duration.ofHours(1),
                Duration.ofSeconds(1),
                Duration.ofMinutes(15));
    }

    /**
     * Returns options that recognize a message by its first key, even if it was sent several times, or by its id if it
     * has no keys. Use them only if each key stands for one unit of work.
     */
    public static IdempotentOptions byKey(String group) {
        return byMessageId(group)
                .withKey(message -> message.keys().isEmpty()
                        ? message.id().toString()
                        : message.keys().get(0));
    }

    /**
     * Returns options that recognize a message by a property, even if it was sent several times, or by its id if it
     * lacks the property.
     */
    public static IdempotentOptions byProperty(String group, String name) {
        Checks.notNull(name, "a property's name");
        return byMessageId(group)
                .withKey(message ->
                        message.properties().getOrDefault(name, message.id().toString()));
    }

    public IdempotentOptions withKey(Function<MessageView, @Nullable String> value) {
        return new IdempotentOptions(group, value, lease, kept, waiting, maxProcessing, maxPendingSuccesses);
    }

    public IdempotentOptions withLease(Duration value) {
        return new IdempotentOptions(group, key, value, kept, waiting, maxProcessing, maxPendingSuccesses);
    }

    public IdempotentOptions withKept(Duration value) {
        return new IdempotentOptions(group, key, lease, value, waiting, maxProcessing, maxPendingSuccesses);
    }

    public IdempotentOptions withWaiting(Duration value) {
        return new IdempotentOptions(group, key, lease, kept, value, maxProcessing, maxPendingSuccesses);
    }

    public IdempotentOptions withMaxProcessing(Duration value) {
        return new IdempotentOptions(group, key, lease, kept, waiting, value, maxPendingSuccesses);
    }

    public IdempotentOptions withMaxPendingSuccesses(int value) {
        return new IdempotentOptions(group, key, lease, kept, waiting, maxProcessing, value);
    }
}
