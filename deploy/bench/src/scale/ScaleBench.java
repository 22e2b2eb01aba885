package scale;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import nodes.Nodes;

/** Measures how a cluster copes with thousands of partitions. The method is in the README. */
public final class ScaleBench {
    private ScaleBench() {}

    /** Arguments: the cluster script, a working directory, the base port, partition counts, topics, idle seconds, a phase's timeout. */
    public static void main(String[] args) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroy)));
        try {
            Duration timeout = Duration.ofSeconds(Integer.parseInt(args[6]));
            print("%d busy partitions alone", Run.BUSY);
            Nodes small = start(args, "alone");
            Run.Failures alone = new Run(small, 0, 1, timeout).measureFailures();
            small.cluster("kill", "1", "2", "3");
            List<Run.Result> results = new ArrayList<>();
            for (String count : args[3].split(",")) {
                print(
                        "%n%,d partitions in %s topic(s), and the busy ones; 3 nodes and the client share %d cores",
                        Integer.parseInt(count), args[4], Runtime.getRuntime().availableProcessors());
                Nodes nodes = start(args, count);
                results.add(new Run(nodes, Integer.parseInt(count), Integer.parseInt(args[4]), timeout)
                        .measure(Integer.parseInt(args[5])));
                nodes.cluster("kill", "1", "2", "3");
            }
            judge(results, alone);
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    private static Nodes start(String[] args, String name) throws Exception {
        Nodes nodes = new Nodes(args[0], Path.of(args[1], "cluster-" + name), Integer.parseInt(args[2]), 3);
        nodes.cluster("start");
        return nodes;
    }

    private static void judge(List<Run.Result> results, Run.Failures alone) {
        print("");
        for (Run.Result each : results) {
            print(
                    "Goal of no needless election with %,d partitions: %s (%,d)",
                    each.count(), verdict(each.needlessElections() == 0), each.needlessElections());
            print("Goal that retention trims all %,d partitions: %s", each.count(), verdict(each.trimmed()));
            busy("kill", each.count(), each.failures().killed(), alone.killed());
            busy("freeze", each.count(), each.failures().frozen(), alone.frozen());
        }
        if (results.size() > 1) {
            growth("idle CPU", results, Run.Result::idleCores);
            growth("the failover's time", results, each -> each.failures().killed().allSeconds());
            growth("the restart's time", results, each -> each.failures().restartSeconds());
        }
    }

    private static void busy(String fault, int count, Run.Failover among, Run.Failover alone) {
        double ratio = among.busySeconds() / alone.busySeconds();
        print(
                "Goal that %d busy partitions among %,d take at most 3 times their time alone after a %s: %s (%.2f s against %.2f s, %.1f times)",
                Run.BUSY, count, fault, verdict(ratio <= 3), among.busySeconds(), alone.busySeconds(), ratio);
    }

    private static void growth(String what, List<Run.Result> results, ToDoubleFunction<Run.Result> figure) {
        Run.Result first = results.get(0);
        Run.Result last = results.get(results.size() - 1);
        double allowed = (double) last.count() / first.count();
        double grew = figure.applyAsDouble(last) / figure.applyAsDouble(first);
        print("Goal that %s grows at most %.1f times: %s (%.1f times)", what, allowed, verdict(grew <= allowed), grew);
    }

    private static String verdict(boolean reached) {
        return reached ? "reached" : "MISSED";
    }

    static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
