package io.raftmq.store.commitlog.read;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Which records the page cache is to have. Bringing one there costs the processors about as much as ten reads past the cache, so
 * that is put off until nearly so much was paid for such reads (ski rental: Karlin, Manasse, Rudolph and Sleator, Algorithmica 1988).
 * But a record is read from the disk again only while the disk has time for it. Thread-safe.
 */
final class ReadAdmission {
    static final int MOST_READS = 8;

    /** Reads may take one of so many parts of the time, in the long run. */
    private static final int PARTS = 2;
    /** By so much they may be ahead of their part. */
    private static final long SLACK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long REMEMBERED_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final LongSupplier monotonicNanos;
    private final RecentPlaces reads;
    /** When the reads so far will have taken no more than their part of the time. */
    private long evenAtNanos;

    private long lastEndNanos;

    ReadAdmission(LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
        this.reads = new RecentPlaces(REMEMBERED_NANOS, monotonicNanos);
        this.evenAtNanos = monotonicNanos.getAsLong();
        this.lastEndNanos = evenAtNanos;
    }

    /** Whether the cache is to have the record at that position of the log, which somebody wants. */
    synchronized boolean admits(long position) {
        int times = reads.times(position);
        boolean diskIsBusy = evenAtNanos - monotonicNanos.getAsLong() > SLACK_NANOS;
        return times >= MOST_READS || (times > 0 && diskIsBusy);
    }

    /** The cache gets the record, for whatever reason, and so has it for those who follow. */
    synchronized void admitted(long position) {
        reads.set(position, MOST_READS);
    }

    /** The record was read past the cache, from that moment until now. */
    synchronized void readPast(long position, long sinceNanos) {
        reads.set(position, Math.min(MOST_READS, reads.times(position) + 1));
        long now = monotonicNanos.getAsLong();
        // Reads overlap, and the time in which any is in flight counts once.
        long took = Math.min(now - sinceNanos, now - lastEndNanos);
        lastEndNanos = now;
        long ahead = Math.max(evenAtNanos - now, -took) + PARTS * took;
        evenAtNanos = now + Math.min(ahead, 2 * SLACK_NANOS);
    }
}
