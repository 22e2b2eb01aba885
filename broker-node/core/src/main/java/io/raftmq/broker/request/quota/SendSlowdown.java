package io.raftmq.broker.request.quota;

import io.raftmq.store.Durations;
import java.util.Arrays;

/**
 * Compares the latency of sends with its baseline, the latency without catch-up reads. It includes the waits for event loops, the
 * log and the followers, so it shows whichever of them readers delay. Averages are geometric, so that one stall weighs little.
 * Not thread-safe.
 */
final class SendSlowdown {
    private static final double ALLOWED_FACTOR = 1.5;
    private static final double ALLOWED_EXTRA_SECONDS = 0.0005;

    /** The change of the pace in one sample, relative to the distance from the allowed latency. */
    private static final double GAIN = 0.3;

    /** Sends may all be refused, which must not keep readers slow. If they are stalled instead, later samples show it. */
    private static final double WITHOUT_SENDS = 1.05;

    private static final int BASELINE_SAMPLES = 10;

    /** The producers' load changes too, so the baseline is measured again after this many samples. */
    private static final int MAX_AGE = 600;

    /** The same if even the slowest pace does not help. */
    private static final int MAX_AGE_AT_SLOWEST = 30;

    private final Durations sends;
    private long countedSends;
    private double countedSeconds;

    private double logBaseline;
    private int samples;
    private int age;

    SendSlowdown(Durations sends) {
        this.sends = sends;
    }

    /** Samples the sends since the last call, which had no catch-up reads beside them. */
    void sampleAlone() {
        double latency = nextLatency();
        if (latency > 0) {
            learn(latency);
        }
    }

    /** Samples the sends since the last call, and returns the factor for the readers' pace: 0 while the baseline is measured. */
    double sampleBesideReaders(boolean atSlowest) {
        double latency = nextLatency();
        if (latency <= 0) {
            return WITHOUT_SENDS;
        }
        if (samples < BASELINE_SAMPLES) {
            learn(latency);
            return 0;
        }
        double headroom = (ALLOWED_FACTOR * Math.exp(logBaseline) + ALLOWED_EXTRA_SECONDS) / latency;
        if (++age >= (atSlowest && headroom < 1 ? MAX_AGE_AT_SLOWEST : MAX_AGE)) {
            samples = 0;
            return 0;
        }
        return Math.pow(Math.max(0.25, Math.min(4, headroom)), GAIN);
    }

    private void learn(double latency) {
        samples = Math.min(samples + 1, BASELINE_SAMPLES);
        logBaseline += (Math.log(latency) - logBaseline) / samples;
        age = 0;
    }

    /** The mean in seconds since the last call; 0 if no send has completed. */
    private double nextLatency() {
        double seconds = sends.sum();
        long count = Arrays.stream(sends.counts()).sum();
        if (count == countedSends) {
            return 0;
        }
        double mean = (seconds - countedSeconds) / (count - countedSends);
        countedSends = count;
        countedSeconds = seconds;
        return mean;
    }
}
