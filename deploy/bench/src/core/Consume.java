package peers;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Stores a backlog, which a new group then consumes by push. Timed from the first delivery until every message is
 * acknowledged or secs= have passed; acknowledged messages count. Options: count=, secs=, parts=, size=, and the driver's
 * idempotent=1 and messageGroups=
 */
final class Consume {
    private static final int START_TIMEOUT_S = 30;

    private Consume() {}

    static void run(Driver driver) throws Exception {
        int parts = Bench.i("parts", 8), size = Bench.i("size", 1024), count = Bench.i("count", 150_000);
        String topic = Bench.topic();
        driver.createTopic(topic, parts);
        Bench.shape(parts, size);
        AtomicLong failed = new AtomicLong();
        try (Driver.Sender sender = driver.sender(topic, Bench.opt)) {
            Bench.blast(sender, size, count, 2, Bench.i("inflight", 4096), null, failed);
        }
        long stored = count - failed.get();
        Map<String, String> options = new HashMap<>(Bench.opt);
        options.put("consumer", "push");
        options.put("group", "g" + topic);
        Deliveries deliveries = new Deliveries();
        // CPU time is counted from here, because reading the counters takes a while in which the consumer would run.
        Bench.begin();
        try (Driver.Receiver receiver = driver.receiver(topic, options, body -> deliveries.add(ByteBuffer.wrap(body).getInt(12)))) {
            if (!deliveries.await(1, START_TIMEOUT_S)) {
                throw new IllegalStateException("no message of " + topic + " was delivered within " + START_TIMEOUT_S + " s");
            }
            long from = deliveries.firstNanos(), end = from + Bench.i("secs", 5) * 1_000_000_000L;
            while (acked(receiver, deliveries) < stored && System.nanoTime() - end < 0) {
                Thread.sleep(5);
            }
            long acked = acked(receiver, deliveries);
            Bench.res.put("msgPerS", acked * 1e9 / (System.nanoTime() - from));
            Bench.end(acked);
            Bench.res.put("acked", acked);
        }
        Bench.res.put("count", stored);
        Bench.res.put("errors", failed.get());
        Bench.res.put("duplicates", deliveries.duplicates());
        driver.deleteTopic(topic);
    }

    private static long acked(Driver.Receiver receiver, Deliveries deliveries) {
        long distinct = deliveries.distinct();
        return Math.min(distinct, receiver.acked(distinct));
    }
}
