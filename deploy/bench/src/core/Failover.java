package peers;

import static peers.Bench.*;

import java.nio.ByteBuffer;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;

/** Kills a partition's leader under a paced stream, then reads everything back. Options: rate=, secs=, killAt=, pidPrefix=, restart=1 */
final class Failover {
    static void run(Driver d) throws Exception {
        int parts = i("parts", 1), size = i("size", 1024), rate = i("rate", 1000), secs = i("secs", 60), killAt = i("killAt", 10);
        String t = topic(), prefix = s("pidPrefix", "n");
        d.createTopic(t, parts);
        shape(parts, size);
        Thread.sleep(i("settle", 4000));
        int total = rate * secs;
        BitSet acked = new BitSet(total), failed = new BitSet(total);
        long[] ackAt = new long[total];
        AtomicInteger nAck = new AtomicInteger(), nErr = new AtomicInteger(), done = new AtomicInteger();
        Map<String, Integer> errs = new ConcurrentHashMap<>();
        AtomicLong killed = new AtomicLong(), slowest = new AtomicLong();
        int node = d.leaderNode(t);
        try (Driver.Sender snd = d.sender(t, opt)) {
            long pid = pids.get(prefix + node);
            res.put("killedNode", node);
            long t0 = System.nanoTime() + 50_000_000L;
            Thread killer = new Thread(() -> {
                Paced.waitUntil(t0 + killAt * 1_000_000_000L);
                killed.set(System.nanoTime());
                ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);   // SIGKILL
            });
            killer.start();
            // a client that blocks in send() must not stop the clock: the calls run on their own thread pool
            ExecutorService ex = Executors.newFixedThreadPool(i("callers", 64));
            for (int n = 0; n < total; n++) {
                long due = t0 + (long) n * 1_000_000_000L / rate;
                Paced.waitUntil(due);
                int seq = n;
                Driver.Ack ack = e -> {
                    long now = System.nanoTime();
                    if (e == null) {
                        synchronized (acked) { acked.set(seq); }
                        ackAt[nAck.getAndIncrement()] = now;
                        if (killed.get() != 0) slowest.accumulateAndGet(now - Math.max(due, killed.get()), Math::max);
                    } else {
                        nErr.incrementAndGet();
                        synchronized (failed) { failed.set(seq); }
                        errs.merge(cause(e), 1, Integer::sum);
                    }
                    done.incrementAndGet();
                };
                ex.execute(() -> {
                    try {
                        if (parts == 1) snd.send(payload(size, due, seq), ack);
                        else snd.sendTo(seq % parts, payload(size, due, seq), ack);
                    } catch (Throwable e) { ack.done(e); }
                });
            }
            long stop = System.nanoTime() + i("drainSecs", 130) * 1_000_000_000L;
            while (done.get() < total && System.nanoTime() < stop) Thread.sleep(20);
            ex.shutdownNow();
            int n = nAck.get();
            long[] at = Arrays.copyOf(ackAt, n);
            Arrays.sort(at);
            long gap = 0, gapFrom = 0, lastBefore = 0, firstAfter = 0;
            for (int k = 1; k < n; k++) if (at[k] - at[k - 1] > gap) { gap = at[k] - at[k - 1]; gapFrom = at[k - 1]; firstAfter = at[k]; }
            // A broker that never recovers has no acknowledgement after its gap, which then lasts until the stream ends.
            long lastAck = n == 0 ? t0 : at[n - 1], streamEnd = t0 + secs * 1_000_000_000L;
            boolean recovered = streamEnd - lastAck <= gap;
            if (!recovered) { gap = streamEnd - lastAck; gapFrom = lastAck; }
            res.put("sent", total);
            res.put("acked", n);
            res.put("failedSends", nErr.get());
            res.put("neverAnswered", total - done.get());
            res.put("longestGapMs", gap / 1e6);
            res.put("slowestSendMs", slowest.get() / 1e6);
            res.put("gapStartsAfterKillMs", (gapFrom - killed.get()) / 1e6);
            if (recovered) res.put("firstAckAfterGapSinceKillMs", (firstAfter - killed.get()) / 1e6);
            // from the kill to the first moment after the gap whose next second has at least 95 % of the offered rate acknowledged
            double again = -1;
            for (long w = gapFrom + gap; again < 0 && w + 1_000_000_000L < t0 + secs * 1_000_000_000L; w += 100_000_000L) {
                int lo = Arrays.binarySearch(at, w), hi = Arrays.binarySearch(at, w + 1_000_000_000L);
                lo = lo < 0 ? -lo - 1 : lo; hi = hi < 0 ? -hi - 1 : hi;
                if (hi - lo >= 0.95 * rate) again = (w - killed.get()) / 1e6;
            }
            res.put("fullRateAgainMs", again);
            errs.forEach((k, v) -> res.put("err_" + k, v));
        }
        // read everything back: an acknowledged message that is missing is lost
        BitSet read = new BitSet(total);
        AtomicLong got = new AtomicLong(), dup = new AtomicLong(), last = new AtomicLong(System.nanoTime());
        Map<String, String> o = new HashMap<>(opt);
        o.put("group", "v" + Long.toString(System.nanoTime(), 36));
        Driver.Receiver rcv = d.receiver(t, o, p -> {
            int seq = (int) ByteBuffer.wrap(p).getLong(8);
            got.incrementAndGet();
            last.set(System.nanoTime());
            synchronized (read) { if (read.get(seq)) dup.incrementAndGet(); read.set(seq); }
        });
        long stop = System.nanoTime() + 90_000_000_000L;
        while (System.nanoTime() < stop) {
            Thread.sleep(100);
            boolean every;
            synchronized (read) { BitSet m = (BitSet) acked.clone(); m.andNot(read); every = m.isEmpty(); }
            if (System.nanoTime() - last.get() > (every ? i("quietMs", 3000) * 1_000_000L : 30_000_000_000L)) break;
        }
        BitSet lost = (BitSet) acked.clone();
        lost.andNot(read);
        BitSet ghost = (BitSet) failed.clone();
        ghost.and(read);
        res.put("read", got.get());
        res.put("duplicates", dup.get());
        res.put("ackedThenLost", lost.cardinality());
        res.put("failedYetStored", ghost.cardinality());
        rcv.close();
        if (opt.containsKey("restart")) {
            d.deleteTopic(t);
            ClusterScript.run("restart", Integer.toString(node));
        }
    }

    static String cause(Throwable e) {
        String m = e.getClass().getSimpleName();
        String t = String.valueOf(e.getMessage());
        java.util.regex.Matcher c = java.util.regex.Pattern.compile("CODE: (\\d+)").matcher(t);
        return c.find() ? m + "_code" + c.group(1) : m;
    }
}
