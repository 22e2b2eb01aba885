package peers;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;

/**
 * What a backlog costs those who send to and read at the tail of the topic that has it: the same paced run on a cluster with
 * that many small messages and on one without, in short turns. A run before the filling and one after it would lie minutes
 * apart, and tell of the machine's moods. Options: emptyBootstrap= (the cluster without), count=, rate=, pairs=; compression=
 * and batchBytes= are for the filling alone.
 */
final class Backlog {
    private static final int IN_FLIGHT = 32_768;

    static void run(Driver d) throws Exception {
        int parts = Bench.i("parts", 8), count = Bench.i("count", 10_000_000);
        Map<String, String> filling = new HashMap<>(Bench.opt);
        Bench.opt.remove("compression");
        Bench.opt.remove("batchBytes");
        Bench.shape(parts, 32);
        try (Driver other = Bench.newDriver(Map.of("bootstrap", Bench.opt.get("emptyBootstrap")))) {
            Side empty = new Side(other, parts), full = new Side(d, parts);
            long failed = fill(d, full.topic, filling, count);
            empty.paced();
            full.paced();
            Bench.opt.put("upSecs", "0"); // both are warm now
            for (int left = Bench.i("pairs", 12); left > 0; left--) {
                // The last turn is the full cluster's: processor time and memory are told of it.
                if (left % 2 == 1) empty.turn();
                full.turn();
                if (left % 2 == 0) empty.turn();
            }
            Bench.res.put("errors", failed + empty.errors + full.errors);
            Bench.res.put("neverAnswered", empty.neverAnswered + full.neverAnswered);
            Bench.res.put("neverReceived", empty.neverReceived + full.neverReceived);
            empty.report("empty");
            full.report("full");
            Bench.res.put("backlogSendRatio", Beside.ratio(full.send, empty.send));
            Bench.res.put("backlogE2eRatio", Beside.ratio(full.received, empty.received));
        }
    }

    /** Answers how many messages failed. */
    private static long fill(Driver d, String topic, Map<String, String> options, int count) throws Exception {
        AtomicLong failed = new AtomicLong();
        long from = System.nanoTime();
        try (Driver.Sender sender = d.sender(topic, options)) {
            Bench.blast(sender, (stamp, seq) -> body(seq), Bench.messages(count), 2, IN_FLIGHT, null, failed);
        }
        Bench.res.put("backlog", count - failed.get());
        Bench.res.put("fillPerS", (count - failed.get()) / ((System.nanoTime() - from) / 1e9));
        return failed.get();
    }

    /** A cluster's topic, and what its turns have measured together. */
    private static final class Side {
        final String topic = Bench.topic();
        final Histogram send = Bench.histo(), received = Bench.histo();
        long errors, neverAnswered, neverReceived;

        private final Driver driver;
        private final int parts;
        private double stolenSeconds;

        Side(Driver driver, int parts) throws Exception {
            this.driver = driver;
            this.parts = parts;
            driver.createTopic(topic, parts);
        }

        void turn() throws Exception {
            Paced paced = paced();
            send.add(paced.send);
            received.add(paced.received);
            stolenSeconds += (Double) Bench.res.get("stealS");
        }

        /** 1 KiB messages to the topic's tail, and a new group that reads from there. */
        Paced paced() throws Exception {
            Map<String, String> receiving = new HashMap<>(Bench.opt);
            receiving.put("group", "g" + Long.toString(System.nanoTime(), 36));
            receiving.put("from", "end");
            Paced paced = new Paced(driver, topic, parts, 1024, Bench.i("rate", 1000), Bench.i("secs", 2), Bench.i("warmSecs", 1));
            paced.measure(receiving);
            errors += paced.errors.get();
            neverAnswered += paced.neverAnswered();
            neverReceived += paced.neverReceived();
            return paced;
        }

        void report(String name) {
            Bench.lat(name + "Send", send);
            Bench.lat(name + "E2e", received);
            Bench.res.put(name + "StealS", stolenSeconds);
        }
    }

    private static final byte[] TEXT = "event 000000000000 of a backlog.".getBytes(StandardCharsets.US_ASCII);

    /** 32 bytes that shrink as text does. */
    private static byte[] body(long seq) {
        byte[] body = TEXT.clone();
        for (int at = 17; seq > 0; seq /= 10) body[at--] += (byte) (seq % 10);
        return body;
    }
}
