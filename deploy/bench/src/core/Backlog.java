package peers;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What a backlog costs those who send to and read at the tail of the topic that has it: the same paced run before and after
 * that many small messages. Options: count=, rate=, secs=; compression= and batchBytes= are for the filling alone.
 */
final class Backlog {
    private static final int IN_FLIGHT = 32_768;

    static void run(Driver d) throws Exception {
        int parts = Bench.i("parts", 8), count = Bench.i("count", 10_000_000), rate = Bench.i("rate", 1000);
        String topic = Bench.topic();
        Map<String, String> filling = new HashMap<>(Bench.opt);
        Bench.opt.remove("compression");
        Bench.opt.remove("batchBytes");
        d.createTopic(topic, parts);
        Bench.shape(parts, 32);
        Paced empty = paced(d, topic, parts, rate);
        AtomicLong failed = new AtomicLong();
        long from = System.nanoTime();
        try (Driver.Sender sender = d.sender(topic, filling)) {
            Bench.blast(sender, (stamp, seq) -> body(seq), Bench.messages(count), 2, IN_FLIGHT, null, failed);
        }
        double seconds = (System.nanoTime() - from) / 1e9;
        Paced full = paced(d, topic, parts, rate);
        Bench.res.put("backlog", count - failed.get());
        Bench.res.put("fillPerS", (count - failed.get()) / seconds);
        Bench.res.put("errors", failed.get() + empty.errors.get() + full.errors.get());
        Bench.lat("emptySend", empty.send);
        Bench.lat("fullSend", full.send);
        Bench.lat("emptyE2e", empty.received);
        Bench.lat("fullE2e", full.received);
        Bench.res.put("backlogSendRatio", Beside.ratio(full.send, empty.send));
        Bench.res.put("backlogE2eRatio", Beside.ratio(full.received, empty.received));
    }

    /** 1 KiB messages to the topic's tail, and a new group that reads from there. */
    private static Paced paced(Driver d, String topic, int parts, int rate) throws Exception {
        Map<String, String> receiving = new HashMap<>(Bench.opt);
        receiving.put("group", "g" + Long.toString(System.nanoTime(), 36));
        receiving.put("from", "end");
        Paced paced = new Paced(d, topic, parts, 1024, rate, Bench.i("secs", 20), Bench.i("warmSecs", 5));
        paced.measure(receiving);
        return paced;
    }

    private static final byte[] TEXT = "event 000000000000 of a backlog.".getBytes(StandardCharsets.US_ASCII);

    /** 32 bytes that shrink as text does. */
    private static byte[] body(long seq) {
        byte[] body = TEXT.clone();
        for (int at = 17; seq > 0; seq /= 10) body[at--] += (byte) (seq % 10);
        return body;
    }
}
