package peers;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Push consumption of the backlog that {@link SyncSends} left, by one new group after another. A turn is timed from its
 * first delivery to its last, which leaves out the consumer's start. The rate is the median turn's; CPU time covers all
 * turns. Options: topic=, turns=, warmSecs=, warmTurns= (at most), maxSecs=
 */
final class Drain {
    private final int count;
    private final BitSet seen = new BitSet();
    private final CountDownLatch complete = new CountDownLatch(1);
    private int distinct;
    private long duplicates;
    private long firstNanos;
    private long lastNanos;

    private Drain(int count) {
        this.count = count;
    }

    static void run(Driver driver) throws Exception {
        String topic = Bench.topic();
        Integer count = SyncSends.BACKLOGS.get(topic);
        if (count == null) {
            throw new IllegalStateException("topic " + topic + " has no backlog: mode=sync must fill it first");
        }
        Bench.Length warmUp = Bench.forSeconds(Bench.i("warmSecs", 0));
        int warmTurns = Bench.i("warmTurns", Integer.MAX_VALUE);
        for (int turn = 0; turn < warmTurns && warmUp.takes(0, System.nanoTime()); turn++) {
            new Drain(count).consume(driver, topic);
        }
        double[] rates = new double[Bench.i("turns", 5)];
        Bench.begin();
        for (int i = 0; i < rates.length; i++) {
            Drain turn = new Drain(count);
            turn.consume(driver, topic);
            rates[i] = turn.rate();
            Bench.add("duplicates", turn.duplicates());
        }
        Bench.end((long) count * rates.length);
        Footprint.record();
        Arrays.sort(rates);
        Bench.res.put("queues", Bench.i("parts", 8));
        Bench.res.put("count", count);
        Bench.res.put("msgPerS", rates[rates.length / 2]);
        Bench.res.put("msgPerSMin", rates[0]);
        Bench.res.put("msgPerSMax", rates[rates.length - 1]);
        driver.deleteTopic(topic);
    }

    private void consume(Driver driver, String topic) throws Exception {
        Map<String, String> options = new HashMap<>(Bench.opt);
        options.put("consumer", "push");
        options.put("group", "g" + Long.toString(System.nanoTime(), 36));
        int maxSeconds = Bench.i("maxSecs", 120);
        try (Driver.Receiver receiver = driver.receiver(topic, options, this::delivered)) {
            if (!complete.await(maxSeconds, TimeUnit.SECONDS)) {
                throw new IllegalStateException(
                        missing() + " of " + count + " messages were not delivered within " + maxSeconds + " s");
            }
        }
    }

    private synchronized void delivered(byte[] body) {
        int number = (int) ByteBuffer.wrap(body).getLong(Long.BYTES);
        if (seen.get(number)) {
            duplicates++;
            return;
        }
        seen.set(number);
        distinct++;
        if (distinct == 1) {
            firstNanos = System.nanoTime();
        }
        if (distinct == count) {
            lastNanos = System.nanoTime();
            complete.countDown();
        }
    }

    private synchronized double rate() {
        return (count - 1) * 1e9 / Math.max(1, lastNanos - firstNanos);
    }

    private synchronized int missing() {
        return count - distinct;
    }

    private synchronized long duplicates() {
        return duplicates;
    }
}
