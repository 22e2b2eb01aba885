package peers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.Histogram;

/**
 * Separate clients, each with its own connections and one send in flight. They send unmeasured for a second first.
 * The topic is read back afterwards. Options: producers=, secs=, parts=, size=
 */
final class Producers {
    private static final int RETRY_BACKOFF_MS = 20;

    private final int count = Bench.i("producers", 32);
    private final int size = Bench.i("size", 1024);
    private final ExecutorService threads = Executors.newFixedThreadPool(count);
    private final List<Driver.Sender> senders = new CopyOnWriteArrayList<>();
    private final AtomicLong nextNumber = new AtomicLong();
    private final AtomicLong stored = new AtomicLong();
    private final AtomicReference<Exception> firstFailure = new AtomicReference<>();

    private interface Step {
        void run(int producer) throws Exception;
    }

    static void run(Driver driver) throws Exception {
        int parts = Bench.i("parts", 8);
        String topic = Bench.topic();
        driver.createTopic(topic, parts);
        Producers producers = new Producers();
        Bench.shape(parts, producers.size);
        try {
            producers.connect(driver, topic);
            Standby.beforeSends();
            producers.measure();
            Standby.afterSends();
        } finally {
            producers.close();
        }
        Deliveries.readBack(driver, topic, producers.stored.get());
        driver.deleteTopic(topic);
    }

    private void connect(Driver driver, String topic) throws Exception {
        Map<String, String> options = new HashMap<>(Bench.opt);
        options.put("ownClient", "1");
        for (int i = 0; i < count; i++) {
            senders.add(driver.sender(topic, options));
        }
        // The first send fetches the route, and may take longer than the unmeasured second.
        send(Bench.messages(1), Bench.histo());
    }

    private void measure() throws Exception {
        send(Bench.forSeconds(1), Bench.histo());
        Histogram latency = Bench.histo();
        NodeMetrics metrics = NodeMetrics.read();
        Bench.begin();
        long failures = send(Bench.forSeconds(Bench.i("secs", 5)), latency);
        long acked = latency.getTotalCount();
        double seconds = Bench.end(acked);
        if (acked == 0) {
            throw new IllegalStateException("no send succeeded", firstFailure.get());
        }
        metrics.recordWorkOf(acked);
        Bench.res.put("producers", count);
        Bench.res.put("acked", acked);
        Bench.res.put("errors", failures);
        if (failures > 0) {
            Bench.res.put("firstError", firstFailure.get());
        }
        Bench.res.put("msgPerS", acked / seconds);
        Bench.lat("send", latency);
    }

    /** Returns the number of failed sends. */
    private long send(Bench.Length length, Histogram latency) throws Exception {
        AtomicLong failures = new AtomicLong();
        inParallel(count, producer -> {
            Driver.Sender sender = senders.get(producer);
            for (int n = 0; length.takes(n, System.nanoTime()); n++) {
                long from = System.nanoTime();
                try {
                    sender.sendAndWait(Bench.payload(size, from, nextNumber.getAndIncrement()));
                    stored.incrementAndGet();
                    latency.recordValue(System.nanoTime() - from);
                } catch (Exception e) {
                    failures.incrementAndGet();
                    firstFailure.compareAndSet(null, e);
                    Thread.sleep(RETRY_BACKOFF_MS);
                }
            }
        });
        return failures.get();
    }

    private void close() throws Exception {
        try {
            inParallel(senders.size(), producer -> senders.get(producer).close());
        } finally {
            threads.shutdownNow();
        }
    }

    private void inParallel(int producers, Step step) throws Exception {
        List<Callable<Void>> tasks = new ArrayList<>();
        for (int i = 0; i < producers; i++) {
            int producer = i;
            tasks.add(() -> {
                step.run(producer);
                return null;
            });
        }
        for (Future<Void> task : threads.invokeAll(tasks)) {
            task.get();
        }
    }
}
