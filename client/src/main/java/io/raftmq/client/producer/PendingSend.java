package io.raftmq.client.producer;

import io.raftmq.client.SendReceipt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What the sender of one message holds. */
final class PendingSend extends CompletableFuture<SendReceipt> {
    private final boolean awaited;
    private @Nullable String messageGroup;
    private @Nullable String timerKey;
    private long delayMs;

    /**
     * @param awaited a thread waits for it and nothing is chained to it, so that it may be completed on an event loop,
     *     which spares the thread a detour, and lets it be a callback thread
     */
    PendingSend(boolean awaited) {
        this.awaited = awaited;
    }

    boolean isAwaited() {
        return awaited;
    }

    /** Guarded by the partition's sender. */
    @Nullable
    String messageGroup() {
        return messageGroup;
    }

    void messageGroup(@Nullable String group) {
        messageGroup = group;
    }

    /** 0 unless the message has a delay. Guarded by the partition's sender. */
    long delayMs() {
        return delayMs;
    }

    void delayMs(long value) {
        delayMs = value;
    }

    /** Guarded by the partition's sender. */
    @Nullable
    String timerKey() {
        return timerKey;
    }

    void timerKey(@Nullable String key) {
        timerKey = key;
    }
}
