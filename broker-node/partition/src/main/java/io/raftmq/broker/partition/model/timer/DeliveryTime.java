package io.raftmq.broker.partition.model.timer;

import io.raftmq.client.wire.BatchTraits;
import java.util.ArrayList;
import java.util.List;

/** Which times of delivery are taken. */
public final class DeliveryTime {
    /** How far ahead a message may be due: a year, in a leap year too. */
    public static final long MAX_AHEAD_MS = 366L * 86_400_000;
    /** A client's clock may be ahead of the group's by this much, and a message due in a year is still taken. */
    private static final long SLACK_MS = 600_000;

    /** Group time follows the clocks no closer than this. */
    private static final long PRECISION_MS = 250;

    private DeliveryTime() {}

    /** The first of {@code count} messages that is due too far ahead of {@code nowMs}, or -1. */
    public static int tooFar(BatchTraits traits, List<Long> delaysMs, int count, long nowMs) {
        for (int slot = 0; slot < count; slot++) {
            long delayMs = delaysMs.isEmpty() ? 0 : delaysMs.get(slot);
            if (delayMs > 0
                    ? delayMs > MAX_AHEAD_MS + SLACK_MS
                    : traits.get(slot).deliverAtMs() > nowMs + MAX_AHEAD_MS + SLACK_MS) {
                return slot;
            }
        }
        return -1;
    }

    /**
     * Delays that begin now, counted from an entry that was opened {@code openMs} ago. Where the sender's clock is right, none ends before
     * the delivery time that its message shows.
     */
    public static List<Long> fromEntry(BatchTraits traits, List<Long> delaysMs, long nowMs, long openMs) {
        List<Long> counted = new ArrayList<>(delaysMs.size());
        for (long delayMs : delaysMs) {
            long shownMs = traits.get(counted.size()).deliverAtMs() - nowMs;
            boolean justLater = shownMs > delayMs && shownMs - delayMs <= PRECISION_MS;
            counted.add(delayMs == 0 ? 0 : openMs + (justLater ? shownMs : delayMs));
        }
        return counted;
    }
}
