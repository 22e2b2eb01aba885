package peers;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.Histogram;

/**
 * Threads that share one producer and each wait for a send before the next. A failed send is counted and repeated, so
 * the topic ends up with the messages 0 to count - 1, and is kept for {@link Drain}. Options: topic=, parts=, size=,
 * threads=, count=, warmSecs=, retrySecs=
 */
final class SyncSends {
    /** The number of messages in each topic that was filled completely. */
    static final Map<String, Integer> BACKLOGS = new HashMap<>();

    private static final int RETRY_BACKOFF_MS = 20;

    private final Driver.Sender sender;
    private final int firstNumber;
    private final int size = Bench.i("size", 1024);
    private final int threads = Bench.i("threads", 32);
    private final long retryNanos = TimeUnit.SECONDS.toNanos(Bench.i("retrySecs", 60));
    private final Histogram latency = Bench.histo();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicReference<Exception> firstFailure = new AtomicReference<>();

    SyncSends(Driver.Sender sender, int firstNumber) {
        this.sender = sender;
        this.firstNumber = firstNumber;
    }

    /** Returns once the cluster has acknowledged a message. */
    static void awaitFirst(Driver driver) throws Exception {
        String topic = Bench.topic() + "-first";
        driver.createTopic(topic, 1);
        try (Driver.Sender sender = driver.sender(topic, Bench.opt)) {
            new SyncSends(sender, 0).sendUntilAcknowledged(0);
        }
        driver.deleteTopic(topic);
    }

    /** Returns this process's topic of {@code count} messages, which the first call fills. */
    static String backlog(Driver driver, int count) throws Exception {
        String topic = "backlog-" + ProcessHandle.current().pid() + "-" + count;
        if (!BACKLOGS.containsKey(topic)) {
            driver.createTopic(topic, Bench.i("parts", 8));
            try (Driver.Sender sender = driver.sender(topic, Bench.opt)) {
                new SyncSends(sender, 0).send(Bench.messages(count));
            }
            BACKLOGS.put(topic, count);
        }
        return topic;
    }

    static void run(Driver driver) throws Exception {
        int queues = Bench.i("parts", 8);
        int count = Bench.i("count", 200_000);
        String topic = Bench.topic();
        String warmUpTopic = topic + "-warm-up";
        driver.createTopic(topic, queues);
        driver.createTopic(warmUpTopic, queues);
        try (Driver.Sender sender = driver.sender(warmUpTopic, Bench.opt)) {
            SyncSends warmUp = new SyncSends(sender, 0);
            // A new cluster refuses sends until its replicas are in sync. That wait is not part of the warm-up time.
            warmUp.send(Bench.messages(1));
            warmUp.send(Bench.forSeconds(Bench.i("warmSecs", 0)));
        }
        try (Driver.Sender sender = driver.sender(topic, Bench.opt)) {
            new SyncSends(sender, 0).measure(count);
        }
        BACKLOGS.put(topic, count);
        Bench.res.put("queues", queues);
        driver.deleteTopic(warmUpTopic);
    }

    private void measure(int count) throws Exception {
        Bench.begin();
        send(Bench.messages(count));
        double seconds = Bench.end(count);
        Footprint.record();
        Bench.res.put("msgPerS", count / seconds);
        record();
    }

    /** Adds the counts and latencies of all sends so far to the result. */
    void record() {
        Bench.res.put("size", size);
        Bench.res.put("threads", threads);
        Bench.res.put("acked", latency.getTotalCount());
        Bench.res.put("errors", failures.get());
        if (firstFailure.get() != null) {
            Bench.res.put("firstError", firstFailure.get());
        }
        Bench.lat("send", latency);
    }

    /** Returns how many messages were acknowledged so far. */
    long send(Bench.Length length) throws Exception {
        AtomicInteger next = new AtomicInteger();
        Workers.run(threads, threads, thread -> {
            for (int n = next.getAndIncrement(); length.takes(n, System.nanoTime()); n = next.getAndIncrement()) {
                sendUntilAcknowledged(firstNumber + n);
            }
        });
        return latency.getTotalCount();
    }

    private void sendUntilAcknowledged(int number) throws Exception {
        long from = System.nanoTime();
        byte[] payload = Bench.payload(size, from, number);
        while (true) {
            try {
                sender.sendAndWait(payload);
                latency.recordValue(System.nanoTime() - from);
                return;
            } catch (Exception e) {
                failures.incrementAndGet();
                firstFailure.compareAndSet(null, e);
                if (System.nanoTime() - from > retryNanos) {
                    throw e;
                }
                Thread.sleep(RETRY_BACKOFF_MS);
            }
        }
    }
}
