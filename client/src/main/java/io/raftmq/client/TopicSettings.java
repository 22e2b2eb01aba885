package io.raftmq.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A topic's settings. Null selects the cluster's default when creating a topic, and leaves the setting unchanged when
 * altering one.
 *
 * @param replicationFactor the number of replicas; default 3, or the number of nodes if that is smaller. Ignored when
 *     altering: use {@link Admin#setReplicationFactor}
 * @param retention how long messages are kept, or negative for no limit; default 3 days
 * @param retentionBytes how many bytes are kept per partition; default -1, for no limit
 * @param flush when a message is acknowledged; default SYNC
 * @param maxMessageBytes the maximum message size; default 4 MiB
 * @param dedupeWindow how long a {@link Message#dedupeKey} is remembered, 1 s to 7 days; default 4 h. An increase
 *     applies only to new keys
 */
public record TopicSettings(
        @Nullable Integer replicationFactor,
        @Nullable Duration retention,
        @Nullable Long retentionBytes,
        @Nullable FlushMode flush,
        @Nullable Integer maxMessageBytes,
        @Nullable Duration dedupeWindow) {

    private static final TopicSettings DEFAULTS = new TopicSettings(null, null, null, null, null, null);

    /** Returns settings in which every component is null. */
    public static TopicSettings defaults() {
        return DEFAULTS;
    }

    public TopicSettings withReplicationFactor(int value) {
        return new TopicSettings(value, retention, retentionBytes, flush, maxMessageBytes, dedupeWindow);
    }

    public TopicSettings withRetention(Duration value) {
        return new TopicSettings(replicationFactor, value, retentionBytes, flush, maxMessageBytes, dedupeWindow);
    }

    public TopicSettings withRetentionBytes(long value) {
        return new TopicSettings(replicationFactor, retention, value, flush, maxMessageBytes, dedupeWindow);
    }

    public TopicSettings withFlush(FlushMode value) {
        return new TopicSettings(replicationFactor, retention, retentionBytes, value, maxMessageBytes, dedupeWindow);
    }

    public TopicSettings withMaxMessageBytes(int value) {
        return new TopicSettings(replicationFactor, retention, retentionBytes, flush, value, dedupeWindow);
    }

    public TopicSettings withDedupeWindow(Duration value) {
        return new TopicSettings(replicationFactor, retention, retentionBytes, flush, maxMessageBytes, value);
    }
}
