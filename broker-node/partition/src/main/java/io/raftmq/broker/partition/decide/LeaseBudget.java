package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.state.scan.SentOnce;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * How much one receive may still take. A batch is read whole and may be sent so: it counts its bytes once, however many of its
 * messages are leased; the first batch is taken whatever its size.
 */
final class LeaseBudget {
    /** Bounds the index lookups that one pass over due messages spends on archived batches. */
    private static final int MAX_MISSES = 16;

    private final TreeMap<Long, QueueEntry> batches = new TreeMap<>();
    private final SentOnce sentOnce = new SentOnce();
    private final ReadableBatches readable;
    private int messagesLeft;
    private long bytesLeft;
    private boolean full;
    private int misses;

    LeaseBudget(int maxMessages, int maxBytes, ReadableBatches readable) {
        this.readable = readable;
        messagesLeft = maxMessages;
        bytesLeft = maxBytes;
    }

    /** Whether the messages or the bytes are used up. */
    boolean isSpent() {
        return full || messagesLeft == 0;
    }

    /** Whether that message may still fit. Once the bytes are spent, only those in batches that are read anyway do. */
    boolean mayTake(long offset) {
        if (!full) {
            return messagesLeft > 0;
        }
        Map.Entry<Long, QueueEntry> read = batches.floorEntry(offset);
        return messagesLeft > 0 && read != null && offset < read.getValue().endOffset();
    }

    int messagesLeft() {
        return messagesLeft;
    }

    long bytesLeft() {
        return bytesLeft;
    }

    /** Whether the batch would fit, but must first be loaded from the archive. */
    boolean mustLoad(QueueEntry batch, boolean retry) {
        boolean missed = readable != ReadableBatches.ALL
                && !batches.containsKey(batch.baseOffset())
                && fits(batch)
                && !readable.contains(batch, retry);
        misses += missed ? 1 : 0;
        return missed;
    }

    boolean hasTooManyMisses() {
        return misses >= MAX_MISSES;
    }

    /** Returns whether {@link #mustLoad} has found any batch. */
    boolean clearMisses() {
        boolean any = misses > 0;
        misses = 0;
        return any;
    }

    private boolean fits(QueueEntry batch) {
        return batches.isEmpty() || sentOnce.bytesOf(batch) <= bytesLeft;
    }

    /** Takes messages of {@code batch} in [from, to), from the first on; answers how many. */
    int take(QueueEntry batch, long from, long to) {
        if (!mayTake(from)) {
            return 0;
        }
        if (!batches.containsKey(batch.baseOffset())) {
            if (!fits(batch)) {
                full = true;
                return 0;
            }
            batches.put(batch.baseOffset(), batch);
            bytesLeft -= sentOnce.bytesOf(batch);
            sentOnce.sent(batch);
        }
        int count = (int) Math.min(messagesLeft, Math.min(to, batch.endOffset()) - from);
        messagesLeft -= count;
        return count;
    }

    /** The batches that hold what was taken, by offset. */
    List<QueueEntry> batches() {
        return new ArrayList<>(batches.values());
    }
}
