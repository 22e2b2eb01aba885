package peers;

/**
 * Threads that share one producer send synchronously for secs=, while a push consumer receives. A message counts when the
 * consumer has it. The time runs until 99 % have arrived, so that one commit that waits for a transaction check does not decide the
 * rate; the rest must arrive too. With readBack=1 the consumer starts after the sends, and acknowledgements count.
 * Options: parts=, those of {@link SyncSends}, and the driver's transactional=1 and delayMs=
 */
final class Flow {
    /** Unmeasured messages, after which the clients have their routes, connections and queues. */
    private static final int PROBES = 64;

    private Flow() {}

    static void run(Driver driver) throws Exception {
        String topic = Bench.topic();
        driver.createTopic(topic, Bench.i("parts", 8));
        try (Driver.Sender sender = driver.sender(topic, Bench.opt)) {
            new SyncSends(sender, 0).send(Bench.messages(PROBES));
            SyncSends sends = new SyncSends(sender, PROBES);
            if (Bench.opt.containsKey("readBack")) {
                Deliveries.readBack(driver, topic, PROBES + untilAcknowledged(sends));
            } else {
                untilDelivered(sends, driver, topic);
            }
            sends.record();
        }
        driver.deleteTopic(topic);
    }

    private static long untilAcknowledged(SyncSends sends) throws Exception {
        NodeMetrics metrics = NodeMetrics.read();
        Bench.begin();
        long sent = sends.send(Bench.forSeconds(Bench.i("secs", 5)));
        Bench.res.put("msgPerS", sent / Bench.end(sent));
        metrics.recordWorkOf(sent);
        return sent;
    }

    private static void untilDelivered(SyncSends sends, Driver driver, String topic) throws Exception {
        Deliveries deliveries = new Deliveries();
        try (Driver.Receiver receiver = driver.receiver(topic, Bench.newPushGroup(), deliveries::add)) {
            deliveries.require(PROBES);
            Bench.begin();
            long from = System.nanoTime();
            long sent = sends.send(Bench.forSeconds(Bench.i("secs", 5)));
            Bench.res.put("sentPerS", sent * 1e9 / (System.nanoTime() - from));
            deliveries.require(PROBES + sent - sent / 100);
            long delivered = deliveries.distinct() - PROBES;
            Bench.res.put("msgPerS", delivered / Bench.end(delivered));
            deliveries.require(PROBES + sent);
            Bench.res.put("lastDeliveryS", (deliveries.lastNanos() - from) / 1e9);
        }
        Bench.res.put("duplicates", deliveries.duplicates());
    }
}
