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
 * @param diskFullPolicy whether unconsumed messages may be deleted when disks fill up; requires feature level 4.
 *     Null in the description of a topic that follows the cluster
 * @param permission requires feature level 4. Null in the description of a topic that is readable and writable
 * @param dedupeRetries whether the retries of RocketMQ's classic producers are stored once; requires feature level 4.
 *     Null in the description of a topic without it
 * @param localRetention turns tiered storage on: older messages are kept only in the object store. Negative for no time
 *     limit; zero turns it off. Requires feature level 4. Null in the description of a topic that is not tiered
 * @param localRetentionBytes the same by size, per partition; -1 for no size limit
 * @param standbyReplicas the copies of each partition in the standby site; default 1, and 0 for none. Requires feature
 *     level 4. Null in the description of a topic with the default, unless there is a standby site
 */
public record TopicSettings(
        @Nullable Integer replicationFactor,
        @Nullable Duration retention,
        @Nullable Long retentionBytes,
        @Nullable FlushMode flush,
        @Nullable Integer maxMessageBytes,
        @Nullable Duration dedupeWindow,
        @Nullable DiskFullPolicy diskFullPolicy,
        @Nullable TopicPermission permission,
        @Nullable Boolean dedupeRetries,
        @Nullable Duration localRetention,
        @Nullable Long localRetentionBytes,
        @Nullable Integer standbyReplicas) {

    private static final TopicSettings DEFAULTS = new TopicSettings(null, null, null, null, null, null);

    /** Leaves the other components null. */
    public TopicSettings(
            @Nullable Integer replicationFactor,
            @Nullable Duration retention,
            @Nullable Long retentionBytes,
            @Nullable FlushMode flush,
            @Nullable Integer maxMessageBytes,
            @Nullable Duration dedupeWindow) {
        this(
                replicationFactor,
                retention,
                retentionBytes,
                flush,
                maxMessageBytes,
                dedupeWindow,
                null,
                null,
                null,
                null,
                null,
                null);
    }

    /** Returns settings in which every component is null. */
    public static TopicSettings defaults() {
        return DEFAULTS;
    }

    public TopicSettings withReplicationFactor(int value) {
        return new TopicSettings(
                value,
                retention,
                retentionBytes,
                flush,
                maxMessageBytes,
                dedupeWindow,
                diskFullPolicy,
                permission,
                dedupeRetries,
                localRetention,
                localRetentionBytes,
                standbyReplicas);
    }

    public TopicSettings withRetention(Duration value) {
        return new TopicSettings(
                replicationFactor,
                value,
                retentionBytes,
                flush,
                maxMessageBytes,
                dedupeWindow,
                diskFullPolicy,
                permission,
                dedupeRetries,
                localRetention,
                localRetentionBytes,
                standbyReplicas);
    }

    public TopicSettings withRetentionBytes(long value) {
        return new TopicSettings(
                replicationFactor,
                retention,
                value,
                flush,
                maxMessageBytes,
                dedupeWindow,
                diskFullPolicy,
                permission,
                dedupeRetries,
                localRetention,
                localRetentionBytes,
                standbyReplicas);
    }

    public TopicSettings withFlush(FlushMode value) {
        return new TopicSettings(
                replicationFactor,
                retention,
                retentionBytes,
                value,
                maxMessageBytes,
                dedupeWindow,
                diskFullPolicy,
                permission,
                dedupeRetries,
                localRetention,
                localRetentionBytes,
                standbyReplicas);
    }

    public TopicSettings withMaxMessageBytes(int value) {
        return new TopicSettings(
                replicationFactor,
                retention,
                retentionBytes,
                flush,
                value,
                dedupeWindow,
                diskFullPolicy,
                permission,
                dedupeRetries,
                localRetention,
                localRetentionBytes,
                standbyReplicas);
    }

    public TopicSettings withDedupeWindow(Duration value) {
        return new TopicSettings(
                replicationFactor,
                retention,
                retentionBytes,
                flush,
                maxMessageBytes,
                value,
                diskFullPolicy,
                permission,
                dedupeRetries,
                localRetention,
                localRetentionBytes,
                standbyReplicas);
    }

    public TopicSettings withDiskFullPolicy(DiskFullPolicy value) {
        return new TopicSettings(
                replicationFactor,
                retention,
                retentionBytes,
                flush,
                maxMessageBytes,
                dedupeWindow,
                value,
                permission,
                dedupeRetries,
                localRetention,
                localRetentionBytes,
                standbyReplicas);
    }

    public TopicSettings withPermission(TopicPermission value) {
        return new TopicSettings(
                replicationFactor,
                retention,
                retentionBytes,
                flush,
                maxMessageBytes,
                dedupeWindow,
                diskFullPolicy,
                value,
                dedupeRetries,
                localRetention,
                localRetentionBytes,
                standbyReplicas);
    }

    public TopicSettings withDedupeRetries(boolean value) {
        return new TopicSettings(
                replicationFactor,
                retention,
                retentionBytes,
                flush,
                maxMessageBytes,
                dedupeWindow,
                diskFullPolicy,
                permission,
                value,
                localRetention,
                localRetentionBytes,
                standbyReplicas);
    }

    public TopicSettings withStandbyReplicas(int value) {
        return new TopicSettings(
                replicationFactor,
                retention,
                retentionBytes,
                flush,
                maxMessageBytes,
                dedupeWindow,
                diskFullPolicy,
                permission,
                dedupeRetries,
                localRetention,
                localRetentionBytes,
                value);
    }

    public TopicSettings withLocalRetention(Duration value) {
        return withLocal(value, localRetentionBytes);
    }

    public TopicSettings withLocalRetentionBytes(long value) {
        return withLocal(localRetention, value);
    }

    /** Stops uploads to the object store. Archived messages stay readable until their retention ends. */
    public TopicSettings withoutLocalRetention() {
        return withLocal(Duration.ZERO, null);
    }

    private TopicSettings withLocal(@Nullable Duration time, @Nullable Long bytes) {
        return new TopicSettings(
                replicationFactor,
                retention,
                retentionBytes,
                flush,
                maxMessageBytes,
                dedupeWindow,
                diskFullPolicy,
                permission,
                dedupeRetries,
                time,
                bytes,
                standbyReplicas);
    }
}
