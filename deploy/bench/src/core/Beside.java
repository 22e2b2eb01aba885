package peers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;

/**
 * What readers that catch up cost producers. The producers' maximum is measured first; then they send at half of it, alone
 * and with readers of another, full topic beside them, in turn. Options: count= (stored messages), readers=, secs=, turns=
 */
final class Beside {
    private static final int IN_FLIGHT = 4096;

    static void run(Driver d) throws Exception {
        int parts = Bench.i("parts", 8), size = Bench.i("size", 1024), count = Bench.i("count", 400_000);
        String full = Bench.topic() + "full", topic = Bench.topic() + "sent";
        Bench.shape(parts, size);
        d.createTopic(full, parts);
        d.createTopic(topic, parts);
        int stored = count - (int) blast(d, full, size, count);
        double most;
        try (Driver.Sender sender = d.sender(topic, Bench.opt)) {
            Warm.up(sender, size);
            most = Bench.rate(sender, size, 2, IN_FLIGHT);
        }
        int rate = (int) (most / 2);
        Histogram alone = Bench.histo(), beside = Bench.histo();
        AtomicLong errors = new AtomicLong(), read = new AtomicLong();
        double besideSeconds = 0;
        int secs = Bench.i("secs", 10), warm = Bench.i("warmSecs", 2);
        for (int turn = 0; turn < Bench.i("turns", 2); turn++) {
            Paced quiet = new Paced(d, topic, parts, size, rate, secs, warm);
            quiet.measure(null);
            alone.add(quiet.send);
            Paced busy = new Paced(d, topic, parts, size, rate, secs, warm);
            long since = System.nanoTime();
            try (Readers readers = new Readers(d, full, stored, Bench.i("readers", 1), read)) { busy.measure(null); }
            besideSeconds += (System.nanoTime() - since) / 1e9;
            beside.add(busy.send);
            errors.addAndGet(quiet.errors.get() + busy.errors.get());
        }
        Bench.res.put("mostPerS", most);
        Bench.res.put("rate", rate);
        Bench.res.put("errors", errors.get());
        Bench.res.put("readPerS", read.get() / besideSeconds);
        Bench.lat("alone", alone);
        Bench.lat("beside", beside);
        Bench.res.put("besideRatio", ratio(beside, alone));
        d.deleteTopic(full);
        d.deleteTopic(topic);
    }

    /** How many times a p99 is another one. */
    static double ratio(Histogram now, Histogram before) {
        return (double) now.getValueAtPercentile(99) / Math.max(1, before.getValueAtPercentile(99));
    }

    private static long blast(Driver d, String topic, int size, int count) throws Exception {
        AtomicLong failed = new AtomicLong();
        try (Driver.Sender sender = d.sender(topic, Bench.opt)) {
            Bench.blast(sender, size, count, 2, IN_FLIGHT, null, failed);
        }
        return failed.get();
    }

    /** Readers that read a topic from its start, each with a new group, again and again until closed. */
    private static final class Readers implements AutoCloseable {
        private final AtomicBoolean stop = new AtomicBoolean();
        private final List<Thread> threads = new ArrayList<>();

        Readers(Driver d, String topic, int stored, int readers, AtomicLong read) {
            for (int k = 0; k < readers; k++) {
                Thread thread = new Thread(() -> {
                    while (!stop.get()) {
                        try {
                            readOnce(d, topic, stored, read);
                        } catch (Exception e) {
                            Bench.res.put("firstError", e);
                            return;
                        }
                    }
                }, "reader-" + k);
                threads.add(thread);
                thread.start();
            }
        }

        private void readOnce(Driver d, String topic, int stored, AtomicLong read) throws Exception {
            Map<String, String> options = new HashMap<>(Bench.opt);
            options.put("group", "g" + Long.toString(System.nanoTime(), 36));
            AtomicLong got = new AtomicLong();
            CountDownLatch all = new CountDownLatch(1);
            try (Driver.Receiver receiver = d.receiver(topic, options, body -> {
                if (!stop.get()) read.incrementAndGet();
                if (got.incrementAndGet() == stored) all.countDown();
            })) {
                while (!stop.get() && !all.await(20, TimeUnit.MILLISECONDS)) { }
            }
        }

        @Override public void close() throws InterruptedException {
            stop.set(true);
            for (Thread thread : threads) thread.join();
        }
    }
}
