package io.raftmq.broker.replica.disk;

import java.util.ArrayDeque;
import java.util.Deque;

/** Estimates when the disk reaches the trim threshold, from its growth in the last half hour. Thread-safe. */
final class Forecast {
    private static final long SAMPLE_SECONDS = 5;
    private static final int MAX_SAMPLES = 360;

    /** A shorter burst raises no warning by itself. */
    private static final long TREND_SECONDS = 900;

    private static final long NOTICE_SECONDS = 6 * 3_600;

    private record Sample(long seconds, long free) {}

    private final Deque<Sample> samples = new ArrayDeque<>();
    private long secondsLeft;

    /** @param unused bytes of the log that hold no live entry. They come and go by whole segments, which is no trend */
    synchronized void add(long seconds, long headroom, long unused) {
        long free = headroom + unused;
        if (samples.isEmpty() || seconds - samples.getLast().seconds() >= SAMPLE_SECONDS) {
            samples.add(new Sample(seconds, free));
        }
        // Space that was added or freed must not hide the growth since.
        while (samples.size() > MAX_SAMPLES
                || (samples.size() > 1 && samples.getFirst().free() < free)) {
            samples.remove();
        }
        long elapsed = seconds - samples.getFirst().seconds();
        long growth = samples.getFirst().free() - free;
        secondsLeft = growth > 0 && headroom > 0 ? (long) Math.ceil((double) headroom / growth * elapsed) : 0;
    }

    /** 0 if the disk is not filling, or has reached the threshold. */
    synchronized long secondsLeft() {
        return secondsLeft;
    }

    synchronized boolean isSoon() {
        return secondsLeft > 0
                && secondsLeft < NOTICE_SECONDS
                && samples.getLast().seconds() - samples.getFirst().seconds() >= TREND_SECONDS;
    }
}
