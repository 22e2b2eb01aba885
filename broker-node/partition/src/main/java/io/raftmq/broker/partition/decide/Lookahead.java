package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.state.QueueIndex;
import io.raftmq.broker.partition.state.scan.QueueScan;
import io.raftmq.client.wire.BatchTraits;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds out whether a group's parked messages hold up others beyond its cursor. A backlog of healthy lanes fills the table too, but
 * it is cheaper to leave that in the queue than to spill it. Reads each batch's attributes once, and writes nothing.
 */
final class Lookahead {
    /** A cursor that has stood still for so long goes on in any case, so that a later message does not wait for all the parking. */
    private static final int STALLED_MS = 5_000;

    private static final int BATCHES_AT_ONCE = 256;
    private static final int MESSAGES_AT_ONCE = 16_384;

    private final QueueIndex queue;
    /** The last offset seen of each lane. The scan ends at a lane that is not resident, which bounds their number. */
    private final Map<Long, Long> lastOfLane = new HashMap<>();

    private long scanned;
    private long cursor;
    private long cursorMovedMs;
    private long nextLookMs = Long.MAX_VALUE;

    Lookahead(QueueIndex queue) {
        this.queue = queue;
    }

    /** Whether the cursor should go on. If not, the result may change at {@link #nextLookMs}. */
    boolean isHeldUp(ConsumerGroup group, long time) {
        follow(group.cursor(), time);
        if (hasPriorityWaiting(group)) {
            return true;
        }
        if (cursor >= queue.end()) {
            return false;
        }
        if (time - cursorMovedMs >= STALLED_MS
                || !lastOfLane.keySet().stream().allMatch(group.lanes()::isResident)
                || scanToOtherLane(group)) {
            return true;
        }
        nextLookMs = scanned < queue.end() ? time + 1 : cursorMovedMs + STALLED_MS;
        return false;
    }

    long nextLookMs() {
        return nextLookMs;
    }

    /** No further look is due, unless {@link #isHeldUp} asks for one. */
    void cancelLook() {
        nextLookMs = Long.MAX_VALUE;
    }

    private void follow(long position, long time) {
        if (position != cursor) {
            boolean rewound = position < cursor;
            lastOfLane.values().removeIf(offset -> rewound || offset < position);
            scanned = rewound ? position : Math.max(scanned, position);
            cursor = position;
            cursorMovedMs = time;
        }
    }

    private boolean hasPriorityWaiting(ConsumerGroup group) {
        for (int priority = 1; priority <= ConsumerGroup.MAX_PRIORITY; priority++) {
            if (Math.max(group.cursor(priority), queue.start())
                    < queue.priorities().end(priority)) {
                return true;
            }
        }
        return false;
    }

    private boolean scanToOtherLane(ConsumerGroup group) {
        long limit = Math.min(queue.end(), scanned + MESSAGES_AT_ONCE);
        if (scanned >= limit) {
            return false;
        }
        for (QueueEntry batch : queue.scan(scanned, new QueueScan(Integer.MAX_VALUE, BATCHES_AT_ONCE))) {
            BatchTraits traits = queue.traits(batch);
            scanned = Math.max(scanned, batch.baseOffset());
            while (scanned < batch.endOffset()) {
                long lane = traits.get((int) (scanned - batch.baseOffset())).lane();
                if (lastOfLane.put(lane, scanned++) == null && !group.lanes().isResident(lane)) {
                    return true;
                }
            }
            if (scanned >= limit) {
                break;
            }
        }
        return false;
    }
}
