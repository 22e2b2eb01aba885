package peers;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * One turn's synchronous sends to random topics, and their deliveries. A failed send is counted and repeated. Options: threads=,
 * size=, byKey=1 (the sender chooses a random queue), rate= (Poisson arrivals, timed from when they are due), retrySecs=
 */
final class TopicTraffic {
    /** A body has its due time, its number and the id of its turn. */
    private static final int TURN_OFFSET = 2 * Long.BYTES;

    private static final int PROBE_THREADS = 32;
    private static final int RETRY_BACKOFF_MS = 20;

    private final List<String> topics;
    private final int queues;
    private final int threads = Bench.i("threads", 32), size = Bench.i("size", 1024), rate = Bench.i("rate", 0);
    private final int retrySeconds = Bench.i("retrySecs", 30);
    private final boolean byKey = Bench.opt.containsKey("byKey");
    private final long turn = ThreadLocalRandom.current().nextLong();
    private final List<Deliveries> groups = new ArrayList<>();
    private final Histogram sendLatency = Bench.histo(), deliveryLatency = Bench.histo();
    private final AtomicInteger nextNumber = new AtomicInteger();
    private final AtomicLong lastDue = new AtomicLong(), acknowledged = new AtomicLong(), failures = new AtomicLong();
    private final AtomicReference<Exception> firstFailure = new AtomicReference<>();
    private final long origin = System.nanoTime();
    private volatile long measuredFrom = Long.MAX_VALUE, measuredUntil = Long.MAX_VALUE;

    TopicTraffic(List<String> topics, int queues) {
        this.topics = topics;
        this.queues = queues;
    }

    /** The listener of one more group. It ignores what earlier turns left in the topics. */
    Driver.Sink newGroup() {
        Deliveries deliveries = new Deliveries();
        groups.add(deliveries);
        return payload -> {
            ByteBuffer body = ByteBuffer.wrap(payload);
            if (body.getLong(TURN_OFFSET) == turn && deliveries.add(Bench.number(payload)) && body.getLong(0) >= measuredFrom) {
                deliveryLatency.recordValue(now() - body.getLong(0));
            }
        };
    }

    /** Afterwards the sender has every route and connection. */
    void sendToEachTopic(Driver.TopicsSender sender) throws Exception {
        Workers.run(PROBE_THREADS, topics.size(), i -> send(sender, topics.get(i), Driver.ANY_QUEUE, now()));
    }

    /** Once these messages are delivered, each group has all its queues and no backlog. */
    void sendToEachQueue(Driver.TopicsSender sender) throws Exception {
        Workers.run(PROBE_THREADS, topics.size() * queues, i -> send(sender, topics.get(i / queues), i % queues, now()));
    }

    /** Sends everything that is due before {@link #stop}, however late. */
    Workers start(Driver.TopicsSender sender) {
        lastDue.set(now());
        return new Workers(threads, threads, thread -> {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            for (long due; (due = awaitNext(random)) < measuredUntil; ) {
                send(sender, topics.get(random.nextInt(topics.size())), byKey ? random.nextInt(queues) : Driver.ANY_QUEUE, due);
            }
        });
    }

    void beginMeasuring() {
        measuredFrom = now();
    }

    void stop() {
        measuredUntil = Math.min(measuredUntil, now());
    }

    private long awaitNext(ThreadLocalRandom random) {
        if (rate == 0) {
            return now();
        }
        long due = lastDue.addAndGet((long) (random.nextExponential() * 1e9 / rate));
        while (now() < due) {
            LockSupport.parkNanos(due - now());
        }
        return due;
    }

    private void send(Driver.TopicsSender sender, String topic, int queue, long due) throws Exception {
        byte[] payload = Bench.payload(size, due, nextNumber.getAndIncrement());
        ByteBuffer.wrap(payload).putLong(TURN_OFFSET, turn);
        long firstAttempt = now();
        while (true) {
            try {
                sender.call().send(topic, queue, payload);
                break;
            } catch (Exception e) {
                if (now() >= measuredFrom) {
                    failures.incrementAndGet();
                }
                firstFailure.compareAndSet(null, e);
                if (now() - firstAttempt >= TimeUnit.SECONDS.toNanos(retrySeconds)) {
                    throw e;
                }
                Thread.sleep(RETRY_BACKOFF_MS);
            }
        }
        if (due >= measuredFrom) {
            sendLatency.recordValue(now() - due);
        }
        acknowledged.incrementAndGet();
    }

    long acknowledged() {
        return acknowledged.get();
    }

    /** The deliveries to the slowest group or, without groups, the acknowledgements. */
    long completed() {
        return groups.stream().mapToLong(Deliveries::distinct).min().orElse(acknowledged());
    }

    /** Fails unless each group receives every acknowledged message. No send may be in flight. */
    void requireDelivered() throws InterruptedException {
        for (Deliveries group : groups) {
            group.require(acknowledged());
        }
    }

    void record() {
        Bench.res.put("acked", sendLatency.getTotalCount());
        Bench.res.put("errors", failures.get());
        if (firstFailure.get() != null) {
            Bench.res.put("firstError", firstFailure.get());
        }
        Bench.lat("send", sendLatency);
        Bench.lat("e2e", deliveryLatency);
        if (!groups.isEmpty()) {
            Bench.res.put("duplicates", groups.stream().mapToLong(Deliveries::duplicates).sum());
        }
    }

    private long now() {
        return System.nanoTime() - origin;
    }
}
