package io.raftmq.meta.model;

import io.raftmq.client.wire.proto.DiskFullPolicy;
import io.raftmq.client.wire.proto.FlushMode;

/**
 * A topic's settings, complete and within bounds.
 *
 * @param replicationFactor replicas of each partition, 1 to 7
 * @param retentionMs milliseconds that a message is kept; -1 = without limit; default 3 days
 * @param retentionBytes bytes kept of each partition; -1 = without limit, the default
 * @param flush what an acknowledged send has reached; default SYNC
 * @param maxMessageBytes the largest message accepted, in bytes; default 4 MiB, at most 7 MiB
 * @param dedupeWindowMs milliseconds that a message's dedupe key is remembered, 1 s to 7 days; default 4 h
 * @param diskFullPolicy whether unconsumed messages may be deleted for lack of space
 * @param standbyReplicas copies of each partition in the standby site, if there is one; 0 to 7
 */
public record TopicConfig(
        int replicationFactor,
        long retentionMs,
        long retentionBytes,
        FlushMode flush,
        int maxMessageBytes,
        long dedupeWindowMs,
        DiskFullPolicy diskFullPolicy,
        TopicAttributes attributes,
        LocalRetention localRetention,
        int standbyReplicas) {
    public static final int MAX_REPLICATION = 7;
    public static final int DEFAULT_STANDBY_REPLICAS = 1;
    public static final long DEFAULT_RETENTION_MS = 3L * 24 * 60 * 60 * 1000;
    public static final long DEFAULT_DEDUPE_WINDOW_MS = 4L * 60 * 60 * 1000;
    public static final long UNLIMITED = -1;
    public static final int DEFAULT_MAX_MESSAGE_BYTES = 4 << 20;
    /** A message with its batch header must fit a Raft entry and a frame of 8 MiB. */
    public static final int LARGEST_MAX_MESSAGE_BYTES = 7 << 20;

    public TopicConfig(
            int replicationFactor,
            long retentionMs,
            long retentionBytes,
            FlushMode flush,
            int maxMessageBytes,
            long dedupeWindowMs) {
        this(
                replicationFactor,
                retentionMs,
                retentionBytes,
                flush,
                maxMessageBytes,
                dedupeWindowMs,
                DiskFullPolicy.DISK_FULL_DEFAULT,
                TopicAttributes.NONE,
                LocalRetention.OFF,
                DEFAULT_STANDBY_REPLICAS);
    }

    public TopicConfig withRetention(long ms, long bytes) {
        return new TopicConfig(
                replicationFactor,
                ms,
                bytes,
                flush,
                maxMessageBytes,
                dedupeWindowMs,
                diskFullPolicy,
                attributes,
                localRetention,
                standbyReplicas);
    }

    public TopicConfig withLocalRetention(LocalRetention value) {
        return new TopicConfig(
                replicationFactor,
                retentionMs,
                retentionBytes,
                flush,
                maxMessageBytes,
                dedupeWindowMs,
                diskFullPolicy,
                attributes,
                value,
                standbyReplicas);
    }

    public TopicConfig withMaxMessageBytes(int value) {
        return new TopicConfig(
                replicationFactor,
                retentionMs,
                retentionBytes,
                flush,
                value,
                dedupeWindowMs,
                diskFullPolicy,
                attributes,
                localRetention,
                standbyReplicas);
    }

    /** Whether messages that every group has consumed may be deleted before their retention ends. */
    public boolean mayDeleteConsumed() {
        return retentionMs != UNLIMITED;
    }

    /** The same for unconsumed messages, given the setting {@code disk.full.policy}. */
    public boolean mayDeleteUnconsumed(boolean byDefault) {
        return mayDeleteConsumed()
                && (diskFullPolicy == DiskFullPolicy.DISK_FULL_DEFAULT
                        ? byDefault
                        : diskFullPolicy == DiskFullPolicy.DISK_FULL_DELETE);
    }

    /** Whether disk pressure never deletes its unconsumed messages, whatever the nodes' default. */
    public boolean isProtected() {
        return !mayDeleteUnconsumed(true) || localRetention().isOn();
    }

    /** Whether an append is answered only once it is synced. */
    public boolean syncBeforeAck() {
        return flush == FlushMode.SYNC;
    }
}
