package peers;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads a topic from its start to its end, again and again with a new group, but only while it is let; then goes on where it was.
 * Its client reads ahead after it has stopped, and hands that out at once when it goes on: neither is to be measured.
 */
final class Rereader implements AutoCloseable {
    /** Longer than a node holds an answer back. */
    private static final int QUIET_MS = 1_200;
    private static final int QUIET_BYTES = 1 << 20;
    private static final int MOST_LOOKS = 30;

    private final Driver driver;
    private final String topic;
    private final int stored;
    private final Thread thread = new Thread(this::readOn, "rereader");
    private final AtomicLong read = new AtomicLong();
    private volatile CountDownLatch let = new CountDownLatch(1);
    private volatile boolean closed;
    private volatile Exception failure;
    private volatile long countsFrom;
    private long nanos;

    Rereader(Driver driver, String topic, int stored) {
        this.driver = driver;
        this.topic = topic;
        this.stored = stored;
        thread.start();
    }

    /** Reads during the work, whose first seconds do not count; returns when its client has stopped reading, too. */
    void readDuring(int unmeasuredSecs, Warm.Work work) throws Exception {
        countsFrom = System.nanoTime() + TimeUnit.SECONDS.toNanos(unmeasuredSecs);
        let.countDown();
        try {
            work.run();
        } finally {
            let = new CountDownLatch(1);
            nanos += System.nanoTime() - countsFrom;
        }
        if (failure != null) throw failure;
        awaitQuiet();
    }

    private static void awaitQuiet() throws Exception {
        for (int look = 0; look < MOST_LOOKS; look++) {
            long before = Proc.loopbackBytes();
            Thread.sleep(QUIET_MS);
            if (Proc.loopbackBytes() - before < QUIET_BYTES) return;
        }
        throw new IllegalStateException("the loopback interface does not come to rest: does anything else use it?");
    }

    /** Messages a second while it was let, since it was told to {@link #forget}. */
    double perSecond() {
        return read.get() * 1e9 / nanos;
    }

    void forget() {
        read.set(0);
        nanos = 0;
    }

    private void readOn() {
        try {
            while (!closed) readOnce();
        } catch (Exception e) {
            failure = e;
        }
    }

    private void readOnce() throws Exception {
        Map<String, String> options = new HashMap<>(Bench.opt);
        options.put("group", "g" + Long.toString(System.nanoTime(), 36));
        CountDownLatch left = new CountDownLatch(stored);
        try (Driver.Receiver receiver = driver.receiver(topic, options, body -> {
            awaitLet();
            if (System.nanoTime() - countsFrom >= 0) read.incrementAndGet();
            left.countDown();
        })) {
            while (!closed && !left.await(20, TimeUnit.MILLISECONDS)) { }
        }
    }

    private void awaitLet() {
        try {
            let.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        let.countDown();
        thread.join();
    }
}
