package io.raftmq.broker.api;

import java.util.LinkedHashMap;
import java.util.Map;

/** One connection's account with the {@link ResponseMemory}: the responses that its client has yet to read. Thread-safe. */
public final class Recipient {
    /** For RocketMQ's protocols: the decompressed batch, the decoded body and the encoded message. */
    public static final int BINARY_COPIES = 3;

    /** JSON has a body in Base64 and as text, in which a control character takes six bytes. */
    public static final int JSON_COPIES = 10;

    /** Longer than the pauses of a busy client. */
    private static final int MAX_STALLED_SECONDS = 10;

    private static final int MAX_UNSENT_SECONDS = 30;

    private final ResponseMemory budget;
    private final int copies;
    /** Oldest first. */
    private final Map<ReservedMemory, Unsent> unsent = new LinkedHashMap<>();

    private long unsentBytes;
    private int seconds;
    private int progressAt;

    private record Unsent(long bytes, int sinceSecond) {}

    /** For {@code copies} see {@link ReservedMemory#copies}. */
    public Recipient(ResponseMemory budget, int copies) {
        this.budget = budget;
        this.copies = copies;
    }

    public ReservedMemory newReservation() {
        return new ReservedMemory(budget, this);
    }

    /**
     * Called once a second. Returns whether the connection must be closed, because others wait for the memory of its responses.
     *
     * @param progress whether the client has read anything since the last call
     */
    public synchronized boolean tick(boolean progress) {
        seconds++;
        if (progress) {
            progressAt = seconds;
        }
        if (unsent.isEmpty() || !budget.isContended()) {
            return false;
        }
        int since = unsent.values().iterator().next().sinceSecond + 1;
        return seconds - Math.max(since, progressAt) >= MAX_STALLED_SECONDS || seconds - since >= MAX_UNSENT_SECONDS;
    }

    int copies() {
        return copies;
    }

    synchronized long unsentBytes() {
        return unsentBytes;
    }

    synchronized void sending(ReservedMemory response, long bytes) {
        unsent.put(response, new Unsent(bytes, seconds));
        unsentBytes += bytes;
    }

    synchronized void sent(ReservedMemory response) {
        Unsent gone = unsent.remove(response);
        unsentBytes -= gone == null ? 0 : gone.bytes;
    }
}
