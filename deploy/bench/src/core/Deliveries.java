package peers;

import java.util.BitSet;

/** Counts delivered messages by their numbers, so that a duplicate does not make up for a missing message. */
final class Deliveries {
    private final BitSet seen = new BitSet();
    private volatile long distinct;
    private volatile long firstNanos;
    private long duplicates;

    synchronized void add(int number) {
        if (seen.get(number)) {
            duplicates++;
            return;
        }
        if (distinct == 0) {
            firstNanos = System.nanoTime();
        }
        seen.set(number);
        distinct++;
    }

    /** Returns whether {@code count} distinct messages arrived in time. */
    boolean await(long count, int seconds) throws InterruptedException {
        Bench.Length timeout = Bench.forSeconds(seconds);
        while (distinct < count && timeout.takes(0, System.nanoTime())) {
            Thread.sleep(2);
        }
        return distinct >= count;
    }

    long distinct() {
        return distinct;
    }

    long firstNanos() {
        return firstNanos;
    }

    synchronized long duplicates() {
        return duplicates;
    }
}
