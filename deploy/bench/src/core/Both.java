package peers;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A bulk producer and a consumer on one topic. The producer pauses while the consumer lags by more than maxLag=, and the
 * time ends when all is received, so the rate is one that both sustain. A second of the same runs unmeasured first.
 * Options: secs=, maxLag=, drainSecs=, inflight=, parts=, size=, and the driver's consumer=
 */
final class Both {
    private static final int PROBE = -1;
    private static final int START_TIMEOUT_S = 30;

    private final int size = Bench.i("size", 1024);
    private final int maxLag = Bench.i("maxLag", 16_384);
    private final Deliveries deliveries = new Deliveries();
    private final Deliveries probedPartitions = new Deliveries();
    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicLong failed = new AtomicLong();

    static void run(Driver driver) throws Exception {
        int parts = Bench.i("parts", 8);
        String topic = Bench.topic();
        driver.createTopic(topic, parts);
        Both both = new Both();
        Bench.shape(parts, both.size);
        try (Driver.Receiver receiver = driver.receiver(topic, Bench.opt, both::received);
                Driver.Sender sender = driver.sender(topic, Bench.opt)) {
            both.awaitAssignment(sender, parts);
            both.measure(sender);
        }
        driver.deleteTopic(topic);
    }

    private void received(byte[] body) {
        ByteBuffer fields = ByteBuffer.wrap(body);
        long stamp = fields.getLong(), number = fields.getLong();
        if (number == PROBE) {
            probedPartitions.add((int) stamp);
        } else {
            deliveries.add((int) number);
        }
    }

    private void awaitAssignment(Driver.Sender sender, int parts) throws Exception {
        for (int attempt = 0; attempt < START_TIMEOUT_S; attempt++) {
            for (int partition = 0; partition < parts; partition++) {
                sender.sendTo(partition, Bench.payload(size, partition, PROBE), error -> {});
            }
            sender.flush();
            if (probedPartitions.await(parts, 1)) {
                return;
            }
        }
        throw new IllegalStateException("the consumer did not read every partition within " + START_TIMEOUT_S + " s");
    }

    private void measure(Driver.Sender sender) throws Exception {
        stream(sender, 1);
        long before = deliveries.distinct();
        Bench.begin();
        stream(sender, Bench.i("secs", 5));
        long received = deliveries.distinct() - before;
        Bench.res.put("msgPerS", received / Bench.end(received));
        Bench.res.put("received", received);
        Bench.res.put("errors", failed.get());
        Bench.res.put("neverReceived", Math.max(0, lag()));
        Bench.res.put("duplicates", deliveries.duplicates());
    }

    private void stream(Driver.Sender sender, int seconds) throws Exception {
        Bench.Length time = Bench.forSeconds(seconds);
        Bench.Length withBackpressure = (number, nanos) -> {
            while (lag() > maxLag) {
                if (!time.takes(number, System.nanoTime())) {
                    return false;
                }
                LockSupport.parkNanos(1_000_000);
            }
            return time.takes(number, nanos);
        };
        Bench.Body numbered = (stamp, number) -> Bench.payload(size, stamp, sent.getAndIncrement());
        Bench.blast(sender, numbered, withBackpressure, Bench.i("threads", 2), Bench.i("inflight", 4096), null, failed);
        deliveries.await(sent.get() - failed.get(), Bench.i("drainSecs", 20));
    }

    private long lag() {
        return sent.get() - failed.get() - deliveries.distinct();
    }
}
