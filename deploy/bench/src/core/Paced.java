package peers;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * So many messages a second, whatever becomes of them (an open loop): how long until each is acknowledged and, if somebody
 * receives, until it is received, from the moment at which it was due.
 */
final class Paced {
    /** Beyond this rate, what is due within a millisecond is sent at once: waiting for each alone would take a core. */
    private static final int ONE_BY_ONE = 10_000;

    private static final int PROBE = -1;

    private static final int REHEARSAL_SECS = 10;

    final Histogram send = Bench.histo(), received = Bench.histo();
    final AtomicLong acked = new AtomicLong(), errors = new AtomicLong(), got = new AtomicLong();
    double seconds;

    private final Driver driver;
    private final String topic;
    private final int parts, size, rate, secs, warm;

    Paced(Driver driver, String topic, int parts, int size, int rate, int secs, int warm) {
        this.driver = driver;
        this.topic = topic;
        this.parts = parts;
        this.size = size;
        this.rate = rate;
        this.secs = secs;
        this.warm = warm;
    }

    static void run(Driver d) throws Exception {
        int parts = Bench.i("parts", 8), size = Bench.i("size", 1024), rate = Bench.i("rate", 1000);
        boolean e2e = Bench.s("e2e", "1").equals("1");
        String topic = Bench.topic();
        d.createTopic(topic, parts);
        Bench.shape(parts, size);
        Bench.res.put("rate", rate);
        Paced paced = new Paced(d, topic, parts, size, rate, Bench.i("secs", 20), Bench.i("warmSecs", 8));
        paced.measure(e2e ? Bench.opt : null);
        Bench.res.put("acked", paced.acked.get());
        Bench.res.put("errors", paced.errors.get());
        Bench.res.put("neverAnswered", paced.neverAnswered());
        Bench.res.put("achievedPerS", paced.acked.get() / paced.seconds);
        Bench.lat("send", paced.send);
        if (e2e) {
            Bench.res.put("received", paced.got.get());
            Bench.res.put("neverReceived", paced.neverReceived());
            Bench.lat("e2e", paced.received);
        }
        d.deleteTopic(topic);
    }

    /** Sends, and receives if there are options for a receiver, which is warmed up first. */
    void measure(Map<String, String> receiving) throws Exception {
        boolean e2e = receiving != null;
        AtomicLong probes = new AtomicLong(), warmed = new AtomicLong();
        BitSet seen = new BitSet(e2e ? rate * secs : 0);
        Driver.Receiver receiver = !e2e ? null : driver.receiver(topic, receiving, body -> {
            long now = System.nanoTime();
            ByteBuffer b = ByteBuffer.wrap(body);
            long stamp = b.getLong(), seq = b.getLong();
            if (seq == PROBE) probes.incrementAndGet();
            if (seq == Warm.SEQUENCE) warmed.incrementAndGet();
            if (seq >= 0 && firstTime(seen, (int) seq)) {
                received.recordValue(Math.max(0, now - stamp));
                got.incrementAndGet();
            }
        });
        try (receiver; Driver.Sender sender = driver.sender(topic, Bench.opt)) {
            if (e2e) {
                awaitAssigned(sender, probes);
                long sent = Warm.up(sender, size);
                for (int k = 0; warmed.get() < sent && k < 6000; k++) Thread.sleep(10);
                // A reader that waits for each message takes other ways through a broker than one that runs after many.
                Warm.rehearse(() -> stream(sender, REHEARSAL_SECS, 0, e2e));
            }
            stream(sender, warm, secs, e2e);
            seconds = Bench.end(acked.get());
        }
    }

    /** Sends for so long unmeasured and then for so long measured, and waits drainSecs= at most for what is on its way. */
    private void stream(Driver.Sender sender, int unmeasuredSecs, int measuredSecs, boolean e2e) throws Exception {
        int from = rate * unmeasuredSecs, total = from + rate * measuredSecs;
        AtomicLong done = new AtomicLong();
        long t0 = System.nanoTime() + 50_000_000L;
        long step = rate > ONE_BY_ONE ? 1_000_000L : 1;
        for (int n = 0; n < total; n++) {
            if (n == from) t0 += Bench.begin();
            long due = t0 + (long) n * 1_000_000_000L / rate / step * step;
            waitUntil(due);
            boolean counts = n >= from;
            Driver.Ack ack = e -> {
                if (counts && e != null) errors.incrementAndGet();
                else if (counts) { acked.incrementAndGet(); send.recordValue(Math.max(0, System.nanoTime() - due)); }
                done.incrementAndGet(); // last: the counts are read once all are done
            };
            try { sender.send(Bench.payload(size, due, counts ? n - from : Warm.SEQUENCE), ack); } catch (Throwable e) { ack.done(e); }
        }
        sender.flush();
        long stop = System.nanoTime() + Bench.i("drainSecs", 20) * 1_000_000_000L;
        while ((done.get() < total || (e2e && got.get() < acked.get())) && System.nanoTime() < stop) Thread.sleep(5);
    }

    /** A message that comes twice must not make up for one that never does. */
    private static boolean firstTime(BitSet seen, int seq) {
        synchronized (seen) {
            boolean first = !seen.get(seq);
            seen.set(seq);
            return first;
        }
    }

    /** What was sent and neither acknowledged nor refused in the end. */
    long neverAnswered() {
        return (long) rate * secs - acked.get() - errors.get();
    }

    /** Of a run with a receiver: what was acknowledged and never came is in no histogram, and leaves the percentiles looking well. */
    long neverReceived() {
        return Math.max(0, acked.get() - got.get());
    }

    /** The consumer group must be assigned before the clock starts: a probe of every partition, until all are read. */
    private void awaitAssigned(Driver.Sender sender, AtomicLong probes) throws Exception {
        for (int p = 0; p < parts; p++) sender.sendTo(p, Bench.payload(size, 0, PROBE), e -> { });
        for (int k = 0; k < 600 && (k == 0 || probes.get() < parts); k++) {
            sender.flush();
            Thread.sleep(100);
        }
    }

    static void waitUntil(long t) {
        for (long w; (w = t - System.nanoTime()) > 0; ) if (w > 60_000) LockSupport.parkNanos(w - 50_000); else Thread.onSpinWait();
    }
}
