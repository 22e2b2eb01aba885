package peers;

import static peers.Bench.*;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Creates many partitions and sends a message to each; then measures the idle cluster. Options: parts= */
final class Scale {
    static void run(Driver d) throws Exception {
        int parts = i("parts", 1000);
        long[] r0 = Proc.rss(pids.values());
        res.put("parts", parts);
        res.put("rssBeforeMiB", r0[0]);
        res.put("rssAnonBeforeMiB", r0[1]);
        String t = topic();
        begin();
        long t0 = System.nanoTime();
        d.createTopic(t, parts);
        res.put("createMs", (System.nanoTime() - t0) / 1e6);
        long[] r1 = Proc.rss(pids.values());
        res.put("rssCreatedMiB", r1[0]);
        res.put("rssAnonCreatedMiB", r1[1]);
        AtomicLong err = new AtomicLong();
        try (Driver.Sender snd = d.sender(t, opt)) {
            CountDownLatch l = new CountDownLatch(parts);
            for (int p = 0; p < parts; p++) snd.sendTo(p, payload(128, 0, p), e -> { if (e != null) { err.incrementAndGet(); e.printStackTrace(); } l.countDown(); });
            snd.flush();
            if (!l.await(120, TimeUnit.SECONDS)) throw new IllegalStateException(l.getCount() + " partitions took no message");
            res.put("firstMsgEachMs", (System.nanoTime() - t0) / 1e6);
        }
        res.put("errors", err.get());
        Thread.sleep(3000);
        end(0);
        // At rest is a cluster once what creating took is compiled, and its timers have run out.
        Thread.sleep(60_000);
        double c0 = Proc.cpu(pids.values());
        Thread.sleep(20_000);
        res.put("idleServerCpuPercent", (Proc.cpu(pids.values()) - c0) * 5);
        memory();
    }
}
