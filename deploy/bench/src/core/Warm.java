package peers;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Brokers serve for weeks, and so do their clients: what is measured are JVMs that have compiled what they do. */
final class Warm {
    /** Marks messages that are sent for nothing else. */
    static final int SEQUENCE = -2;

    /** Compilers rest that use less than so much of a core. */
    private static final double REST = 0.06;
    /** For a p99 that is not enough: Kafka's was 20 ms while they used that much, and 12 ms once they used a quarter of it. */
    private static final double DEEP_REST = 0.03;
    /** Compilers count calls, and a disk counts bytes: a fast broker's would be worn out before anything is measured. */
    private static final int MOST_BYTES_A_STEP = 32 << 20;
    private static final int[] ON_THEIR_WAY = {1, 16, 256, 4096};

    interface Work {
        void run() throws Exception;
    }

    /** The brokers, for as long as those of each broker need, within bounds. A new topic now and then, for that has them compile anew. */
    static void run(Driver d) throws Exception {
        int least = Bench.i("secs", 40), most = Bench.i("mostSecs", 180);
        long begin = System.nanoTime();
        double secs = 0;
        for (boolean rest = false; secs < most && (secs < least || !rest); secs = (System.nanoTime() - begin) / 1e9) {
            String topic = Bench.topic();
            d.createTopic(topic, Bench.i("parts", 8));
            try (Driver.Sender sender = d.sender(topic, Bench.opt)) {
                for (int turn = 0; turn < 3; turn++) rest = compiling(Bench.pids.values(), () -> turn(sender, Bench.i("size", 1024), new AtomicLong())) < REST;
            }
            d.deleteTopic(topic);
        }
        Bench.res.put("seconds", secs);
        Bench.res.put("compilerCpuS", Proc.compilers(Bench.pids.values()));
    }

    /** This client, and the brokers for what it has them do, in turns that begin within upSecs=. Answers how many messages that took. */
    static long up(Driver.Sender sender, int size) throws Exception {
        AtomicLong sent = new AtomicLong();
        until(() -> turn(sender, size, sent));
        return sent.get();
    }

    /** Does the work until the compilers of this client and the brokers rest, in turns that begin within upSecs=. */
    static void until(Work work) throws Exception {
        until(work, REST, Bench.i("upSecs", 15));
    }

    /** The same for a paced stream, which makes few calls and is judged by its tail: to a deeper rest, in six times as long at most. */
    static void rehearse(Work stream) throws Exception {
        until(stream, DEEP_REST, 6 * Bench.i("upSecs", 15));
    }

    private static void until(Work work, double rest, int mostSecs) throws Exception {
        List<Long> all = Bench.allJvms();
        for (long end = System.nanoTime() + mostSecs * 1_000_000_000L; System.nanoTime() < end && compiling(all, work) >= rest; ) { }
    }

    /** Does the work, and answers how much of a core the compilers used meanwhile. */
    private static double compiling(Collection<Long> jvms, Work work) throws Exception {
        long begin = System.nanoTime();
        double before = Proc.compilers(jvms);
        work.run();
        return (Proc.compilers(jvms) - before) / ((System.nanoTime() - begin) / 1e9);
    }

    /** Sends with one, some and many messages on their way, each for a second at most. */
    private static void turn(Driver.Sender sender, int size, AtomicLong sent) throws Exception {
        for (int wished : ON_THEIR_WAY) {
            int inflight = Math.max(wished, Bench.i("batch", 1)); // a batch that is made by hand leaves only when it is full
            Bench.Length second = Bench.forSeconds(1), few = Bench.messages(MOST_BYTES_A_STEP / size);
            sent.addAndGet(Bench.blast(sender, (stamp, seq) -> Bench.payload(size, stamp, SEQUENCE),
                    (number, nanos) -> second.takes(number, nanos) && few.takes(number, nanos), 1, inflight, null, new AtomicLong()));
        }
    }
}
