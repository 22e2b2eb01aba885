package peers;

import java.util.HashMap;
import java.util.Map;

/**
 * Stores a backlog, which a new group then consumes by push. Timed from the first delivery until every message is acknowledged.
 * The backlog has at least count= messages, and is sized to last secs= at the rate of the previous turn with this label. A turn
 * shorter than minSecs= is repeated with more. Options: parts=, size=, and those of the driver's senders and push consumers
 */
final class Consume {
    /** Spares the disk, unless minSecs= needs more. */
    private static final int MAX_COUNT = 300_000;
    private static final double MARGIN = 1.5;
    private static final Map<String, Double> LAST_RATES = new HashMap<>();

    private Consume() {}

    static void run(Driver driver) throws Exception {
        String label = Bench.s("label", "");
        int minSeconds = Bench.i("minSecs", 0);
        double seconds;
        do {
            double rate = LAST_RATES.getOrDefault(label, 0.0);
            double wanted = Math.max(Math.min(MAX_COUNT, rate * Bench.i("secs", 5)), rate * minSeconds * MARGIN);
            seconds = consume(driver, Math.max(Bench.i("count", 150_000), (int) wanted));
            LAST_RATES.put(label, (Double) Bench.res.get("msgPerS"));
        } while (seconds < minSeconds);
    }

    /** Returns the measured seconds. */
    private static double consume(Driver driver, int count) throws Exception {
        int parts = Bench.i("parts", 8), size = Bench.i("size", 1024);
        String topic = Bench.topic();
        Bench.shape(parts, size);
        int stored = CatchUp.store(driver, topic, parts, size, count);
        Deliveries deliveries = new Deliveries();
        double seconds;
        // CPU time is counted from here, because reading the counters takes a while in which the consumer would run.
        Bench.begin();
        try (Driver.Receiver receiver = driver.receiver(topic, Bench.newPushGroup(), deliveries::add)) {
            deliveries.require(stored);
            Deliveries.require(stored, () -> receiver.acked(stored), "acknowledged");
            // A queue-bound consumer commits periodically, and the wait for its last commit is idle time.
            long end = Bench.opt.containsKey("queueBound") ? deliveries.lastNanos() : System.nanoTime();
            seconds = (end - deliveries.firstNanos()) / 1e9;
            Bench.end(stored);
        }
        Bench.res.put("msgPerS", stored / seconds);
        Bench.res.put("acked", stored);
        Bench.res.put("count", stored);
        Bench.res.put("duplicates", deliveries.duplicates());
        driver.deleteTopic(topic);
        return seconds;
    }
}
