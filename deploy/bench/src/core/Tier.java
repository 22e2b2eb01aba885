package peers;

import java.time.Duration;
import java.util.Arrays;
import java.util.function.LongSupplier;

/** RaftMQ's tiered storage. Options: tiered=1; http=HOST:PORT,... (all nodes); count= (of the backlog). */
final class Tier {
    /** The default of tier.chunk.bytes. A partition with less than this has nothing to upload yet. */
    private static final long CHUNK_BYTES = 16 << 20;

    /** Logs are cut in rounds, a second apart. */
    private static final long SETTLE_MS = 3_000;

    private Tier() {}

    static boolean isOn() {
        return Bench.opt.containsKey("tiered");
    }

    /** Waits until every full chunk is committed. */
    static void awaitUploads(Driver driver, String topic) throws InterruptedException {
        awaitZero("full chunks to upload", () -> Arrays.stream(driver.tierBytes(topic, "unarchivedBytes")).map(bytes -> bytes / CHUNK_BYTES).sum());
    }

    /** The first reader of a new backlog, so the nodes' caches have none of it. */
    static void readBacklog(Driver driver) throws Exception {
        int parts = Bench.i("parts", 8), size = Bench.i("size", 1024);
        String topic = Bench.topic();
        int stored = CatchUp.store(driver, topic, parts, size, Bench.i("count", 500_000));
        Bench.shape(parts, size);
        if (isOn()) {
            driver.setLocalRetention(topic, parts, Duration.ofMillis(1));
            awaitZero("local bytes", () -> Arrays.stream(driver.tierBytes(topic, "localBytes")).sum());
        }
        Thread.sleep(SETTLE_MS);
        NodeMetrics before = NodeMetrics.read();
        Deliveries deliveries = new Deliveries();
        Bench.begin();
        try (Driver.Receiver receiver = driver.receiver(topic, Bench.opt, deliveries::add)) {
            deliveries.require(stored);
            Bench.res.put("msgPerS", stored / Bench.end(stored));
        }
        double fromStore = NodeMetrics.read().growthSince(before, "raftmq_tier_read_bytes_total") / stored / size;
        Bench.res.put("storeReadRatio", fromStore);
        driver.deleteTopic(topic);
        if (isOn() && fromStore < 1) {
            throw new IllegalStateException("only " + fromStore + " of the backlog was read from the store");
        }
    }

    private static void awaitZero(String what, LongSupplier remaining) throws InterruptedException {
        Bench.Length timeout = Bench.forSeconds(Bench.i("maxSecs", 120));
        for (long left; (left = remaining.getAsLong()) > 0; Thread.sleep(20)) {
            if (!timeout.takes(0, System.nanoTime())) {
                throw new IllegalStateException("timed out with " + left + " " + what);
            }
        }
    }
}
