package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.model.StateSizes;
import io.raftmq.broker.partition.model.held.HeldTotals;

/** How much a partition stores besides its queue. Expired keys count until they are deleted. Reads nothing from disk. */
public final class StateUsage {
    private StateUsage() {}

    public static long dedupeKeys(PartitionState state) {
        return state.keyed.table().size() + state.generations.dedupeKeys();
    }

    public static long claims(PartitionState state) {
        return state.claims.table().size() + state.generations.claims();
    }

    /** Only of the applied state, since a leader's view does not track bodies. */
    public static StateSizes sizes(PartitionState state) {
        return new StateSizes(
                dedupeKeys(state) * StateSizes.KEY_BYTES, claims(state) * StateSizes.KEY_BYTES, timerBytes(state.head));
    }

    /** The total of the bodies includes messages that have joined the queue. Their share is estimated by count and by size. */
    private static long timerBytes(PartitionHead head) {
        HeldTotals held = head.held();
        if (held.timed() <= 0) {
            return 0;
        }
        long queued = Math.min(head.endOffset() - head.logStart(), held.nextId() - 1 - held.timed());
        long byCount = (long) ((double) held.bodyBytes() * held.timed() / (held.timed() + queued));
        long bySize = held.bodyBytes() - (head.storedBytes() - head.trimmedBytes());
        return held.timed() * StateSizes.TIMER_BYTES + Math.max(byCount, bySize);
    }
}
