package peers;

import java.util.Arrays;

/**
 * Push consumption of the backlog that {@link SyncSends} left, by one new group after another. A turn is timed from its
 * first delivery to its last, which leaves out the consumer's start. The rate is the median turn's; CPU time covers all
 * turns. Options: topic=, or fill= (the size of a backlog that is sent once and kept); turns=, warmSecs=, warmTurns= (at most),
 * listenerMs= (how long the listener sleeps), and the driver's retryEvery= (one backoff is deducted from the time)
 */
final class Drain {
    private final int count;
    private final int listenerMs = Bench.i("listenerMs", 0);
    private final int retryEvery = Bench.i("retryEvery", 0);
    private final Deliveries deliveries = new Deliveries();
    private volatile long firstPassEndNanos;

    private Drain(int count) {
        this.count = count;
    }

    static void run(Driver driver) throws Exception {
        boolean kept = Bench.opt.containsKey("fill");
        String topic = kept ? SyncSends.backlog(driver, Bench.i("fill", 0)) : Bench.topic();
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
            rates[i] = turn.consume(driver, topic);
            Bench.add("duplicates", turn.deliveries.duplicates());
        }
        Bench.end((long) count * rates.length);
        Footprint.record();
        Arrays.sort(rates);
        Bench.res.put("queues", Bench.i("parts", 8));
        Bench.res.put("count", count);
        Bench.res.put("msgPerS", rates[rates.length / 2]);
        Bench.res.put("msgPerSMin", rates[0]);
        Bench.res.put("msgPerSMax", rates[rates.length - 1]);
        if (!kept) {
            driver.deleteTopic(topic);
        }
    }

    /** Returns the rate. */
    private double consume(Driver driver, String topic) throws Exception {
        try (Driver.Receiver receiver = driver.receiver(topic, Bench.newPushGroup(), this::delivered)) {
            deliveries.require(count);
        }
        if (retryEvery == 0) {
            return rateUntil(deliveries.lastNanos());
        }
        Bench.res.put("firstPassPerS", rateUntil(firstPassEndNanos));
        return rateUntil(Math.max(firstPassEndNanos, deliveries.lastNanos() - Driver.RETRY_BACKOFF.toNanos()));
    }

    private void delivered(byte[] body) {
        if (listenerMs > 0) {
            try {
                Thread.sleep(listenerMs);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        if (retryEvery > 0 && Bench.number(body) % retryEvery != 0) {
            firstPassEndNanos = System.nanoTime();
        }
        deliveries.add(body);
    }

    private double rateUntil(long nanos) {
        return (count - 1) * 1e9 / Math.max(1, nanos - deliveries.firstNanos());
    }
}
