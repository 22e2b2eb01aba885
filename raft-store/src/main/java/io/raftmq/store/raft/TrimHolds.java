package io.raftmq.store.raft;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** Entries that readers outside the Raft group still need. A hold expires unless it is renewed. Thread-safe. */
final class TrimHolds {
    private record Hold(long from, long untilNanos) {}

    private final Map<Object, Hold> holds = new ConcurrentHashMap<>();
    private final LongSupplier nanos;

    TrimHolds(LongSupplier nanos) {
        this.nanos = nanos;
    }

    void hold(Object reader, long from, Duration time) {
        holds.put(reader, new Hold(from, nanos.getAsLong() + time.toNanos()));
    }

    void release(Object reader) {
        holds.remove(reader);
    }

    /** The first index to keep, if a trim wants to keep {@code wanted}. */
    long firstKept(long wanted) {
        if (holds.isEmpty()) {
            return wanted;
        }
        long now = nanos.getAsLong();
        holds.values().removeIf(hold -> now - hold.untilNanos() >= 0);
        return holds.values().stream().mapToLong(Hold::from).reduce(wanted, Math::min);
    }
}
