package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.state.SentOnce;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * How much one receive may still take. A batch is read whole and may be sent so: it counts its bytes once, however many of its
 * messages are leased; the first batch is taken whatever its size.
 */
final class LeaseBudget {
    private final TreeMap<Long, QueueEntry> batches = new TreeMap<>();
    private final SentOnce sentOnce = new SentOnce();
    private int messagesLeft;
    private long bytesLeft;
    private boolean full;

    LeaseBudget(int maxMessages, int maxBytes) {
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

    /** Takes messages of {@code batch} in [from, to), from the first on; answers how many. */
    int take(QueueEntry batch, long from, long to) {
        if (!mayTake(from)) {
            return 0;
        }
        if (!batches.containsKey(batch.baseOffset())) {
            if (!batches.isEmpty() && sentOnce.bytesOf(batch) > bytesLeft) {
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
