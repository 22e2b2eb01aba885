package peers;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Shared push consumption from end to end: stored messages go to a listener that several threads call, and are done when
 * the broker has what it acknowledges, as far as the client tells. Options: count=, turns=
 */
final class Push {
    static void run(Driver d) throws Exception {
        int parts = Bench.i("parts", 8), size = Bench.i("size", 1024), count = Bench.i("count", 300_000);
        String topic = Bench.topic();
        d.createTopic(topic, parts);
        Bench.shape(parts, size);
        AtomicLong failed = new AtomicLong();
        try (Driver.Sender sender = d.sender(topic, Bench.opt)) {
            Bench.blast(sender, size, count, 2, Bench.i("inflight", 2048), null, failed);
        }
        int stored = count - (int) failed.get();
        List<Double> rates = new ArrayList<>();
        long again = 0;
        for (int turn = 0; turn < Bench.i("turns", 3); turn++) {
            BitSet seen = new BitSet(count);
            AtomicLong calls = new AtomicLong(), distinct = new AtomicLong();
            Map<String, String> options = new HashMap<>(Bench.opt);
            options.put("consumer", "push");
            options.put("group", "g" + Long.toString(System.nanoTime(), 36));
            Bench.begin();
            long from = System.nanoTime(), deadline = from + Bench.i("maxSecs", 120) * 1_000_000_000L;
            try (Driver.Receiver receiver = d.receiver(topic, options, body -> {
                int seq = (int) ByteBuffer.wrap(body).getLong(8);
                calls.incrementAndGet();
                synchronized (seen) {
                    if (!seen.get(seq)) { seen.set(seq); distinct.incrementAndGet(); }
                }
            })) {
                while ((distinct.get() < stored || receiver.acked(stored) < stored) && System.nanoTime() < deadline) Thread.sleep(2);
                rates.add(receiver.acked(distinct.get()) / ((System.nanoTime() - from) / 1e9));
                Bench.end(distinct.get());
            }
            if (distinct.get() < stored) Bench.res.put("incomplete", distinct.get());
            again += calls.get() - distinct.get();
        }
        Collections.sort(rates);
        Bench.res.put("count", stored);
        Bench.res.put("errors", failed.get());
        Bench.res.put("duplicates", again);
        Bench.res.put("msgPerS", rates.get(rates.size() / 2));
        Bench.res.put("msgPerSMin", rates.get(0));
        Bench.res.put("msgPerSMax", rates.get(rates.size() - 1));
        d.deleteTopic(topic);
    }
}
