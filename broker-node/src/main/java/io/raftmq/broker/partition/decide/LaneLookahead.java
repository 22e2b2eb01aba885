package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.state.QueueIndex;
import io.raftmq.broker.partition.state.QueueScan;
import io.raftmq.client.wire.BatchTraits;
import io.raftmq.client.wire.MessageTraits;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether parking would lead one group's cursor to anything but more messages to park. A parked message costs a row on every
 * replica, whereas this only reads message attributes, each once, and remembers their lanes in the leader's memory.
 */
final class LaneLookahead {
    /** Every query checks each remembered lane. */
    static final int MAX_LANES = 512;

    /** Queue entries that one query reads at most, since each may take a read from RocksDB. */
    private static final int MAX_ENTRIES = 1_024;

    private static final int ENTRIES_PER_SCAN = 32;

    private final QueueIndex queue;
    private final int window;
    /** The last offset of each lane in [from, end). All messages there are in lanes and have no time to live. */
    private final Map<Long, Long> lastOffsets = new HashMap<>();
    /** What is left of the last scan. One receive can query hundreds of times, each time a few messages further on. */
    private final Deque<QueueEntry> entries = new ArrayDeque<>();

    private long from;
    private long end;

    /** @param window the most messages that a group's table holds, so that parking cannot reach any further */
    LaneLookahead(QueueIndex queue, int window) {
        this.queue = queue;
        this.window = window;
    }

    /**
     * Whether all messages in the window from {@code offset} on are in lanes that {@code canWait}. False also if that would take too
     * long to find out; the next query continues the scan.
     */
    boolean allCanWait(long offset, LongPredicate canWait) {
        if (offset < from || offset > end) {
            lastOffsets.clear();
            end = offset;
        }
        from = offset;
        Iterator<Map.Entry<Long, Long>> known = lastOffsets.entrySet().iterator();
        while (known.hasNext()) {
            Map.Entry<Long, Long> lane = known.next();
            if (lane.getValue() < offset) {
                known.remove();
            } else if (!canWait.test(lane.getKey())) {
                return false;
            }
        }
        return scanTo(Math.min(queue.end(), offset + window), canWait);
    }

    /** The offset up to which the messages from {@code offset} on are known to be in lanes and to have no time to live. */
    long lanesEnd(long offset) {
        return offset < from ? offset : Math.max(offset, end);
    }

    private boolean scanTo(long limit, LongPredicate canWait) {
        for (int read = 0; end < limit; read++) {
            QueueEntry entry = read < MAX_ENTRIES ? entryAtEnd() : null;
            if (entry == null || !scan(entry, Math.min(limit, entry.endOffset()), canWait)) {
                return false;
            }
        }
        return true;
    }

    private @Nullable QueueEntry entryAtEnd() {
        while (!entries.isEmpty() && entries.getFirst().endOffset() <= end) {
            entries.removeFirst();
        }
        if (entries.isEmpty() || entries.getFirst().baseOffset() > end) {
            entries.clear();
            entries.addAll(queue.scan(end, new QueueScan(Integer.MAX_VALUE, ENTRIES_PER_SCAN)));
        }
        return entries.peekFirst();
    }

    /** Stops at the first message that cannot wait, and then returns false. */
    private boolean scan(QueueEntry entry, long limit, LongPredicate canWait) {
        BatchTraits traits = queue.traits(entry);
        for (; end < limit; end++) {
            MessageTraits message = traits.get((int) (end - entry.baseOffset()));
            if (!message.hasLane() || message.hasTtl()) {
                return false;
            }
            if (lastOffsets.replace(message.lane(), end) == null) {
                if (lastOffsets.size() >= MAX_LANES || !canWait.test(message.lane())) {
                    return false;
                }
                lastOffsets.put(message.lane(), end);
            }
        }
        return true;
    }
}
