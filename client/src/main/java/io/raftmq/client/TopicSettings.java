package io.raftmq.client;

import java.time.Duration;
import java.util.function.Consumer;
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
        return with(draft -> draft.replicationFactor = value);
    }

    public TopicSettings withRetention(Duration value) {
        return with(draft -> draft.retention = value);
    }

    public TopicSettings withRetentionBytes(long value) {
        return with(draft -> draft.retentionBytes = value);
    }

    public TopicSettings withFlush(FlushMode value) {
        return with(draft -> draft.flush = value);
    }

    public TopicSettings withMaxMessageBytes(int value) {
        return with(draft -> draft.maxMessageBytes = value);
    }

    public TopicSettings withDedupeWindow(Duration value) {
        return with(draft -> draft.dedupeWindow = value);
    }

    public TopicSettings withDiskFullPolicy(DiskFullPolicy value) {
        return with(draft -> draft.diskFullPolicy = value);
    }

    public TopicSettings withPermission(TopicPermission value) {
        return with(draft -> draft.permission = value);
    }

    public TopicSettings withDedupeRetries(boolean value) {
        return with(draft -> draft.dedupeRetries = value);
    }

    public TopicSettings withStandbyReplicas(int value) {
        return with(draft -> draft.standbyReplicas = value);
    }

    public TopicSettings withLocalRetention(Duration value) {
        return with(draft -> draft.localRetention = value);
    }

    public TopicSettings withLocalRetentionBytes(long value) {
        return with(draft -> draft.localRetentionBytes = value);
    }

    /** Stops uploads to the object store. Archived messages stay readable until their retention ends. */
    public TopicSettings withoutLocalRetention() {
        return with(draft -> {
            draft.localRetention = Duration.ZERO;
            draft.localRetentionBytes = null;
        });
    }

    private TopicSettings with(Consumer<Draft> change) {
        Draft draft = new Draft();
        change.accept(draft);
        return new TopicSettings(
                draft.replicationFactor,
                draft.retention,
                draft.retentionBytes,
                draft.flush,
                draft.maxMessageBytes,
                draft.dedupeWindow,
                draft.diskFullPolicy,
                draft.permission,
                draft.dedupeRetries,
                draft.localRetention,
                draft.localRetentionBytes,
                draft.standbyReplicas);
    }

    /** A mutable copy of these settings. */
    private final class Draft {
        @Nullable
        Integer replicationFactor = replicationFactor();

        @Nullable
        Duration retention = retention();

        @Nullable
        Long retentionBytes = retentionBytes();

        @Nullable
        FlushMode flush = flush();

        @Nullable
        Integer maxMessageBytes = maxMessageBytes();

        @Nullable
        Duration dedupeWindow = dedupeWindow();

        @Nullable
        DiskFullPolicy diskFullPolicy = diskFullPolicy();

        @Nullable
        TopicPermission permission = permission();

        @Nullable
        Boolean dedupeRetries = dedupeRetries();

        @Nullable
        Duration localRetention = localRetention();

        @Nullable
        Long localRetentionBytes = localRetentionBytes();

        @Nullable
        Integer standbyReplicas = standbyReplicas();
    }
}
