package io.raftmq.store;

import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * A latency histogram in which each bucket's upper bound is twice the previous one. Thread-safe, and cheap enough for
 * ten thousand samples per second.
 */
public final class Durations {
    private static final long FIRST_NANOS = 250_000;
    private static final int BOUNDED = 16;

    private final LongAdder[] counts =
            Stream.generate(LongAdder::new).limit(BOUNDED + 1).toArray(LongAdder[]::new);
    private final LongAdder nanos = new LongAdder();

    /** Records one duration. */
    public void add(long tookNanos) {
        long took = Math.max(1, tookNanos);
        long doublings = 64 - Long.numberOfLeadingZeros((took - 1) / FIRST_NANOS);
        counts[(int) Math.min(doublings, BOUNDED)].increment();
        nanos.add(took);
    }

    /** Returns the count of each bucket, shortest durations first; the last counts those above all {@link #bounds}. */
    public long[] counts() {
        return Stream.of(counts).mapToLong(LongAdder::sum).toArray();
    }

    /** Returns the upper bound of each bucket in seconds; the last bucket is unbounded. */
    public static double[] bounds() {
        double[] bounds = new double[BOUNDED + 1];
        for (int k = 0; k < BOUNDED; k++) {
            bounds[k] = (FIRST_NANOS << k) / 1e9;
        }
        bounds[BOUNDED] = Double.POSITIVE_INFINITY;
        return bounds;
    }

    /** Returns the sum of all recorded durations, in seconds. */
    public double sum() {
        return nanos.sum() / 1e9;
    }
}
