package io.raftmq.store.commitlog.read;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/**
 * Remembers, without promise, positions of the log for a while, and of each a small count. Positions are never used twice, so it cannot mistake one for
 * another. Thread-safe.
 */
final class RecentPlaces {

    private static final int SLOT_BITS = 14;
    private static final int COUNT_BITS = 4;
    private static final long MIX = 0x9E3779B97F4A7C15L;

    /** All that it holds is forgotten together. */
    private record Table(AtomicLongArray slots, long begunNanos) {

        Table(long nowNanos) {
            this(new AtomicLongArray(1 << SLOT_BITS), nowNanos);
        }
    }

    private final long lifeNanos;
    private final LongSupplier monotonicNanos;
    private volatile Table table;

    RecentPlaces(long lifeNanos, LongSupplier monotonicNanos) {
        this.lifeNanos = lifeNanos;
        this.monotonicNanos = monotonicNanos;
        this.table = new Table(monotonicNanos.getAsLong());
    }

    boolean contains(long position) {
        return times(position) > 0;
    }

    void add(long position) {
        set(position, 1);
    }

    /** 0 if it is not remembered. */
    int times(long position) {
        long held = slots().getOpaque(slot(position));
        return held >>> COUNT_BITS == position ? (int) (held & ((1 << COUNT_BITS) - 1)) : 0;
    }

    /** @param times below 16 */
    void set(long position, int times) {
        slots().setOpaque(slot(position), (position << COUNT_BITS) | times);
    }

    private AtomicLongArray slots() {
        long now = monotonicNanos.getAsLong();
        if (now - table.begunNanos >= lifeNanos) {
            table = new Table(now);
        }
        return table.slots;
    }

    private static int slot(long position) {
        return (int) ((position * MIX) >>> (Long.SIZE - SLOT_BITS));
    }
}
