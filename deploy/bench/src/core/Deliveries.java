package peers;

import java.util.BitSet;
import java.util.function.LongSupplier;

/** Counts delivered messages by their numbers, so that a duplicate does not make up for a missing message. */
final class Deliveries {
    private final BitSet seen = new BitSet();
    private volatile long distinct;
    private volatile long firstNanos;
    private long lastNanos;
    private long duplicates;

    /** Reads a topic from its start, and fails unless it has {@code count} distinct messages. */
    static void readBack(Driver driver, String topic, long count) throws Exception {
        Deliveries deliveries = new Deliveries();
        try (Driver.Receiver receiver = driver.receiver(topic, Bench.opt, deliveries::add)) {
            deliveries.require(count);
        }
    }

    /** Waits until {@code progress} reaches {@code count}. Fails if it stands still for maxSecs=. */
    static void require(long count, LongSupplier progress, String verb) throws InterruptedException {
        int seconds = Bench.i("maxSecs", 45);
        Bench.Length timeout = Bench.forSeconds(seconds);
        for (long before = 0, now; (now = progress.getAsLong()) < count; before = now) {
            if (now > before) {
                timeout = Bench.forSeconds(seconds);
            } else if (!timeout.takes(0, System.nanoTime())) {
                throw new IllegalStateException((count - now) + " of " + count + " messages were not " + verb + " after " + seconds + " s without progress");
            }
            Thread.sleep(5);
        }
    }

    void require(long count) throws InterruptedException {
        require(count, this::distinct, "delivered");
    }

    void add(byte[] body) {
        add(Bench.number(body));
    }

    /** Returns false for a duplicate. */
    synchronized boolean add(int number) {
        if (seen.get(number)) {
            duplicates++;
            return false;
        }
        lastNanos = System.nanoTime();
        if (distinct == 0) {
            firstNanos = lastNanos;
        }
        seen.set(number);
        distinct++;
        return true;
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

    synchronized long lastNanos() {
        return lastNanos;
    }

    synchronized long duplicates() {
        return duplicates;
    }
}
