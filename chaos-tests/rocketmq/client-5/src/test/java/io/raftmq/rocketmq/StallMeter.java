package io.raftmq.rocketmq;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** The gaps between the successes of one sender, or of one queue of a consumer. Thread-safe. */
final class StallMeter {
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long STEADY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private boolean started;
    private long begin = System.nanoTime();
    private long lastSuccess = begin;
    private long lastFailure = begin;
    private long steadySince = begin;
    private long longest;
    private int failures;

    /** Forgets everything before now. */
    synchronized void reset() {
        begin = System.nanoTime();
        lastSuccess = begin;
        lastFailure = begin;
        steadySince = begin;
        longest = 0;
        failures = 0;
    }

    synchronized void succeeded() {
        long now = System.nanoTime();
        longest = Math.max(longest, now - lastSuccess);
        if (now - lastSuccess > STALL_NANOS) {
            steadySince = now;
        }
        lastSuccess = now;
        started = true;
    }

    synchronized void failed() {
        failures++;
        lastFailure = System.nanoTime();
        steadySince = lastFailure;
    }

    synchronized boolean isFlowing() {
        return started && System.nanoTime() - lastSuccess < STALL_NANOS;
    }

    synchronized boolean hasRecovered() {
        return isFlowing() && System.nanoTime() - steadySince > STEADY_NANOS;
    }

    /** The worst of these meters. */
    static String summary(List<StallMeter> meters) {
        long longest = 0;
        long failing = 0;
        int failures = 0;
        for (StallMeter meter : meters) {
            synchronized (meter) {
                longest = Math.max(longest, Math.max(meter.longest, System.nanoTime() - meter.lastSuccess));
                failing = Math.max(failing, meter.lastFailure - meter.begin);
                failures += meter.failures;
            }
        }
        return String.format(Locale.ROOT, "longest stall %5.1f s", longest / 1e9)
                + (failures == 0
                        ? ""
                        : String.format(
                                Locale.ROOT, ", %d failed sends, the last after %.1f s", failures, failing / 1e9))
                + (meters.stream().allMatch(StallMeter::hasRecovered) ? "" : " (NOT RECOVERED: a lower bound)");
    }
}
