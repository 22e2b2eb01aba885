package scale;

import static scale.ScaleBench.print;

import io.raftmq.client.TopicDescription.Partition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import nodes.Nodes;

/** All phases for one partition count, on a new cluster. */
final class Run {
    static final int BUSY = 100;

    private static final long WARM_UP_MILLIS = 10_000;
    private static final Predicate<Partition> NONE = partition -> false;

    private final Nodes nodes;
    private final int count;
    private final Duration timeout;
    private final Partitions partitions;
    private final Partitions busy;
    /** A description costs its node time for each partition. */
    private final long pollMillis;

    private List<Partition> before = List.of();
    private long needlessElections;

    /** @param needlessElections partitions that changed their term in a phase that gave them no reason to */
    record Result(int count, double idleCores, Failures failures, long needlessElections, boolean trimmed) {}

    record Failures(Failover killed, double restartSeconds, Failover frozen) {}

    /**
     * @param busySeconds the longest that the busy partitions took for one write to each
     * @param allSeconds until all partitions had a leader, and had then acknowledged a write
     */
    record Failover(double busySeconds, double allSeconds) {}

    private interface Work {
        void run() throws Exception;
    }

    Run(Nodes nodes, int count, int topics, Duration timeout) {
        this.nodes = nodes;
        this.count = count;
        this.timeout = timeout;
        this.pollMillis = Math.max(100, count / 10);
        this.partitions = new Partitions(nodes.bootstrap(), "scale", count, topics, timeout);
        this.busy = new Partitions(nodes.bootstrap(), "busy", BUSY, 1, timeout);
    }

    /** Only the failures, for a cluster that has nothing but the busy partitions. */
    Failures measureFailures() throws Exception {
        create();
        Failures failures = killAndFreeze(partitions.metadataLeader());
        busy.close();
        partitions.close();
        return failures;
    }

    Result measure(int idleSeconds) throws Exception {
        int victim = partitions.metadataLeader();
        int observed = victim % nodes.ids().size() + 1;
        Nodes.Footprint empty = nodes.footprint(observed);
        create();
        phase("write to each", NONE, partitions::write);
        phase("read each", NONE, partitions::read);

        double[] idleCpu = new double[1];
        phase("idle", NONE, timeout.plusSeconds(idleSeconds), () -> {
            Thread.sleep(3_000); // the last long polls end
            double began = nodes.cpuSeconds();
            Thread.sleep(idleSeconds * 1_000L);
            idleCpu[0] = nodes.cpuSeconds() - began;
        });
        print("  all nodes together used %.3f cores", idleCpu[0] / idleSeconds);

        Failures failures = killAndFreeze(victim);
        phase("resume it, and write to each twice", NONE, () -> {
            nodes.cluster("resume", "" + victim);
            // Its leaderships return only after five minutes, because they came back once already.
            partitions.write();
            Thread.sleep(10_000);
            partitions.write();
        });
        phase("read each", NONE, partitions::read);
        boolean trimmed = trim();

        footprint(empty, nodes.footprint(observed));
        busy.close();
        partitions.close();
        return new Result(count, idleCpu[0] / idleSeconds, failures, needlessElections, trimmed);
    }

    private void create() throws Exception {
        print("%-48s %8s %10s %9s", "phase", "seconds", "elections", "needless");
        phase("create, until all have a leader", NONE, () -> {
            partitions.create();
            busy.create();
            await(pollMillis, () -> describe().stream().allMatch(each -> each.leader() > 0));
        });
        phase("balance the leaders", NONE, this::awaitPreferredLeaders);
    }

    /** Leaves the node frozen. */
    private Failures killAndFreeze(int victim) throws Exception {
        Failover killed = failover("kill", "kill", victim);
        double restart = phase("restart it, until it is ready", NONE, () -> nodes.cluster("restart", "" + victim));
        phase("balance the leaders", NONE, this::awaitPreferredLeaders);
        return new Failures(killed, restart, failover("freeze", "pause", victim));
    }

    private Failover failover(String name, String verb, int victim) throws Exception {
        long led = busy.describe().stream().filter(each -> each.leader() == victim).count();
        double[] longest = new double[2];
        double leaders;
        try (Traffic traffic = new Traffic(busy)) {
            Thread.sleep(WARM_UP_MILLIS);
            traffic.takeLongest();
            leaders = phase(name + " node " + victim + ", until all have a leader", each -> each.leader() == victim, () -> {
                nodes.cluster(verb, "" + victim);
                longest[0] = traffic.takeLongest();
                await(pollMillis, () -> describe().stream().allMatch(each -> each.leader() > 0 && each.leader() != victim));
            });
            longest[1] = traffic.takeLongest();
        }
        print("  it led %d of the %d busy partitions; they stalled for %.2f s, and then for at most %.2f s", led, BUSY, longest[0], longest[1]);
        double writes = count == 0 ? 0 : phase("then write to each", NONE, partitions::write);
        return new Failover(Math.max(longest[0], longest[1]), leaders + writes);
    }

    private List<Partition> describe() {
        return Stream.concat(partitions.describe().stream(), busy.describe().stream()).toList();
    }

    private static boolean isDisplaced(Partition partition) {
        return partition.leader() != partition.replicas().get(0);
    }

    /** A transfer that failed is repeated only after five minutes, so this also ends when there is no more progress. */
    private void awaitPreferredLeaders() throws Exception {
        long fewest = Long.MAX_VALUE;
        long progressNanos = System.nanoTime();
        while (System.nanoTime() - progressNanos < TimeUnit.SECONDS.toNanos(8)) {
            long displaced = describe().stream().filter(Run::isDisplaced).count();
            if (displaced == 0) {
                return;
            }
            if (displaced < fewest) {
                fewest = displaced;
                progressNanos = System.nanoTime();
            }
            Thread.sleep(pollMillis);
        }
        print("  no progress for 8 s; %,d partitions keep another leader for now", fewest);
    }

    /**
     * Returns whether every partition became empty, and each log shrank by at least half of what the messages took. Not by all: live
     * bytes are an estimate in which the entry that remains of a partition counts with the average size of its entries.
     */
    private boolean trim() throws Exception {
        double[] logsBefore = logBytes();
        boolean[] trimmed = new boolean[1];
        phase("retention, until all logs are trimmed", NONE, timeout.multipliedBy(2), () -> {
            long deadline = System.nanoTime() + timeout.toNanos();
            partitions.retainFor(Duration.ofSeconds(1));
            while (!trimmed[0] && System.nanoTime() - deadline < 0) {
                Thread.sleep(2_000);
                double[] now = logBytes();
                trimmed[0] = IntStream.range(0, now.length).allMatch(i -> logsBefore[i] - now[i] > partitions.bytes() / 2.0)
                        && partitions.countEmpty() == count;
            }
        });
        double[] after = logBytes();
        print("  %,d partitions are empty", partitions.countEmpty());
        for (int i = 0; i < after.length; i++) {
            print("  node %d's live log went from %,.0f to %,.0f bytes", nodes.ids().get(i), logsBefore[i], after[i]);
        }
        return trimmed[0];
    }

    private double[] logBytes() throws Exception {
        double[] bytes = new double[nodes.ids().size()];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = nodes.metric(nodes.ids().get(i), "raftmq_log_live_bytes");
        }
        return bytes;
    }

    private void footprint(Nodes.Footprint empty, Nodes.Footprint full) {
        print("%-26s %14s %14s %14s", "a node that kept running", "empty", "at the end", "per replica");
        row("live heap, KiB", empty.heapKib(), full.heapKib());
        row("resident memory, KiB", empty.rssKib(), full.rssKib());
        row("threads", empty.threads(), full.threads());
        row("file descriptors", empty.files(), full.files());
    }

    private void row(String name, double empty, double full) {
        print("%-26s %,14.0f %,14.0f %14.3f", name, empty, full, (full - empty) / (count + BUSY));
    }

    private double phase(String name, Predicate<Partition> mayElect, Work work) throws Exception {
        return phase(name, mayElect, timeout, work);
    }

    /**
     * Runs a phase, and prints its time and by how much the partitions' terms grew.
     *
     * @param mayElect given a partition as it was before the phase, whether the phase is a reason for an election; a
     *     transfer to the preferred leader always is one. The phase must end that condition
     * @return seconds
     */
    private double phase(String name, Predicate<Partition> mayElect, Duration limit, Work work) throws Exception {
        FutureTask<Double> task = new FutureTask<>(() -> {
            long began = System.nanoTime();
            work.run();
            double seconds = (System.nanoTime() - began) / 1e9;
            // Clients can find new leaders before the metadata shows them.
            await(pollMillis, () -> describe().stream().noneMatch(mayElect));
            return seconds;
        });
        new Thread(task, "phase").start();
        double seconds;
        try {
            seconds = task.get(limit.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new TimeoutException("\"" + name + "\" did not end within " + limit.toSeconds() + " s; goal MISSED");
        }
        List<Partition> after = describe();
        long elections = 0;
        long needless = 0;
        for (int i = 0; i < after.size(); i++) {
            long terms = after.get(i).leaderTerm() - (before.isEmpty() ? 0 : before.get(i).leaderTerm());
            elections += terms;
            boolean due = before.isEmpty() || mayElect.test(before.get(i)) || (isDisplaced(before.get(i)) && !isDisplaced(after.get(i)));
            needless += terms > 0 && !due ? 1 : 0;
        }
        before = after;
        needlessElections += needless;
        print("%-48s %8.1f %,10d %,9d", name, seconds, elections, needless);
        return seconds;
    }

    private static void await(long pauseMillis, Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(pauseMillis);
        }
    }
}
