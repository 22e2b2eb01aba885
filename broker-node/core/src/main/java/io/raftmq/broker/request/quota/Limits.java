package io.raftmq.broker.request.quota;

import org.jspecify.annotations.Nullable;

/** The limits of one topic, group or client in one direction. Thread-safe. */
final class Limits {
    private final @Nullable Bucket messages;
    private final @Nullable Bucket bytes;

    /** @param messagesPerSecond 0 = without limit, as is bytesPerSecond */
    Limits(long messagesPerSecond, long bytesPerSecond, long nowNanos) {
        messages = messagesPerSecond == 0 ? null : new Bucket(messagesPerSecond, nowNanos);
        bytes = bytesPerSecond == 0 ? null : new Bucket(bytesPerSecond, nowNanos);
    }

    long waitNanos(double share, long nowNanos) {
        return Math.max(
                messages == null ? 0 : messages.waitNanos(share, nowNanos),
                bytes == null ? 0 : bytes.waitNanos(share, nowNanos));
    }

    Allowance allowance(double share, int partitions, long nowNanos) {
        long wait = waitNanos(share, nowNanos);
        return new Allowance(
                wait == 0 ? 0 : (int) Math.min(Quotas.MAX_RECEIVE_WAIT_MS, 1 + wait / 1_000_000),
                messages == null ? Integer.MAX_VALUE : messages.partOfASecond(partitions),
                bytes == null ? Integer.MAX_VALUE : bytes.partOfASecond(partitions));
    }

    void take(long messageCount, long byteCount, double share, long nowNanos) {
        if (messages != null) {
            messages.take(messageCount, share, nowNanos);
        }
        if (bytes != null) {
            bytes.take(byteCount, share, nowNanos);
        }
    }

    boolean isFull(long nowNanos) {
        return (messages == null || messages.isFull(nowNanos)) && (bytes == null || bytes.isFull(nowNanos));
    }
}
