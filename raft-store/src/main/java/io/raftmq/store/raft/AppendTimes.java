package io.raftmq.store.raft;

import io.raftmq.store.CopyLag;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** When a replica stored its entries. Older samples are merged, which can only overstate an age. Thread-safe. */
final class AppendTimes {
    private static final int MAX_SAMPLES = 48;

    private record Sample(long firstIndex, long nanos) {}

    private final List<Sample> samples = new ArrayList<>();
    private long lastIndex;

    /** This sample is not merged, so the age of a stopped learner's next entry grows steadily. */
    private long queried;

    AppendTimes(long lastIndex) {
        this.lastIndex = lastIndex;
    }

    /** The times of all entries up to {@code index} are unknown. */
    synchronized void skipTo(long index) {
        samples.clear();
        lastIndex = index;
    }

    synchronized void logEndsAt(long index, long nowNanos) {
        if (index < lastIndex) {
            samples.removeIf(sample -> sample.firstIndex() > index);
        } else if (index > lastIndex) {
            samples.add(new Sample(lastIndex + 1, nowNanos));
            if (samples.size() > MAX_SAMPLES) {
                samples.remove(leastUseful(nowNanos));
            }
        }
        lastIndex = index;
    }

    private int leastUseful(long nowNanos) {
        int best = 1;
        double leastError = Double.MAX_VALUE;
        for (int i = 1; i < samples.size() - 1; i++) {
            long next = samples.get(i + 1).nanos();
            double error = (next - samples.get(i - 1).nanos()) / (nowNanos - next + 1.0);
            if (error < leastError && samples.get(i).firstIndex() != queried) {
                leastError = error;
                best = i;
            }
        }
        return best;
    }

    /** 0 for an entry after the last sample, and {@link CopyLag#UNKNOWN} for one before the first. */
    synchronized long ageMillis(long index, long nowNanos) {
        if (index > lastIndex) {
            return 0;
        }
        for (int i = samples.size() - 1; i >= 0; i--) {
            Sample sample = samples.get(i);
            if (sample.firstIndex() <= index) {
                queried = sample.firstIndex();
                return TimeUnit.NANOSECONDS.toMillis(Math.max(0, nowNanos - sample.nanos()));
            }
        }
        return CopyLag.UNKNOWN;
    }
}
