package io.raftmq.store.commitlog;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/**
 * Remembers, without promise, which records were verified lately. Positions are never used twice, so it cannot mistake one for
 * another. Thread-safe.
 */
final class CheckedPlaces {

    /**
     * What was checked are pages in the kernel's cache. Later they may come from the disk again, and damage that only the consumer
     * finds would never have the replica made anew.
     */
    static final long LIFE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int SLOT_BITS = 14;
    private static final long MIX = 0x9E3779B97F4A7C15L;

    /** All that it holds is forgotten together. */
    private record Table(AtomicLongArray slots, long begunNanos) {

        Table(long nowNanos) {
            this(new AtomicLongArray(1 << SLOT_BITS), nowNanos);
        }
    }

    private final LongSupplier monotonicNanos;
    private volatile Table table;

    CheckedPlaces(LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
        this.table = new Table(monotonicNanos.getAsLong());
    }

    boolean contains(long position) {
        return slots().getOpaque(slot(position)) == position;
    }

    void add(long position) {
        slots().setOpaque(slot(position), position);
    }

    private AtomicLongArray slots() {
        long now = monotonicNanos.getAsLong();
        if (now - table.begunNanos >= LIFE_NANOS) {
            table = new Table(now);
        }
        return table.slots;
    }

    private static int slot(long position) {
        return (int) ((position * MIX) >>> (Long.SIZE - SLOT_BITS));
    }
}
