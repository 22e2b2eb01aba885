package io.raftmq.store.transport.liveness;

import java.util.Collection;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The longest recent delay of one source, without isolated pauses. Under overload one delay follows another, whereas a frozen
 * process or a cut link was prompt before and is prompt afterwards. So a delay counts only up to a multiple of the longest one
 * that ended shortly before it began. Time is given, in nanoseconds. Not thread-safe.
 */
final class RecentDelay {
    private static final long SLOT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long REMEMBERED_SLOTS = TimeUnit.SECONDS.toNanos(15) / SLOT_NANOS;
    private static final long PRECEDING_SLOTS = TimeUnit.SECONDS.toNanos(2) / SLOT_NANOS;
    private static final long NEGLIGIBLE_NANOS = TimeUnit.MILLISECONDS.toNanos(40);
    private static final int MAX_GROWTH = 5;

    // The longest delay that ended in each slot, and how much of it counts:
    private final NavigableMap<Long, Long> measured = new TreeMap<>();
    private final NavigableMap<Long, Long> counted = new TreeMap<>();

    /** Records a delay that has just ended. */
    void add(long delayNanos, long nowNanos) {
        if (delayNanos <= NEGLIGIBLE_NANOS) {
            return;
        }
        long began = slot(nowNanos - delayNanos);
        long preceding = max(measured.subMap(began - PRECEDING_SLOTS, began + 1).values());
        measured.merge(slot(nowNanos), delayNanos, Math::max);
        counted.merge(slot(nowNanos), Math.min(delayNanos, MAX_GROWTH * preceding), Math::max);
    }

    /** Also discards old delays, so it must be called regularly. */
    long longest(long nowNanos) {
        if (counted.isEmpty()) {
            return 0;
        }
        long oldest = slot(nowNanos) - REMEMBERED_SLOTS;
        measured.headMap(oldest).clear();
        counted.headMap(oldest).clear();
        return max(counted.values());
    }

    private static long slot(long nanos) {
        return Math.floorDiv(nanos, SLOT_NANOS);
    }

    private static long max(Collection<Long> delays) {
        long max = 0;
        for (long delay : delays) {
            max = Math.max(max, delay);
        }
        return max;
    }
}
