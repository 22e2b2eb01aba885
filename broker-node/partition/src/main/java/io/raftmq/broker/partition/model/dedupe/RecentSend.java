package io.raftmq.broker.partition.model.dedupe;

/**
 * What a partition remembers under the retry key of a gateway's send.
 *
 * @param position the first message's offset, or its held id
 * @param attempt the last one that was given this position; 0 if the same key is always a retry
 * @param node the gateway of that attempt
 * @param timeMs group time of the last change
 */
public record RecentSend(long position, boolean held, long attempt, int node, Status status, long timeMs) {
    public static final long KEPT_MS = 60_000;

    /** The ordinals are stored. */
    public enum Status {
        STORED,
        /** The client may have missed the attempt's result. */
        UNANSWERED,
        /** The application sends this message repeatedly, so no further send counts as a retry. */
        REUSED
    }

    public RecentSend with(Status next, long nowMs) {
        return new RecentSend(position, held, attempt, node, next, nowMs);
    }

    public long forgetAtMs() {
        return timeMs + KEPT_MS;
    }

    public KeyedMessage firstMessage() {
        return held ? KeyedMessage.held(position, timeMs, KEPT_MS) : KeyedMessage.queued(position, timeMs, KEPT_MS);
    }
}
