package capacity;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Stream;
import nodes.Nodes;

/** Measures a partition that holds a large state. The method is in the README. */
public final class CapacityBench {
    private static final String TOPIC = "loaded";

    private final Nodes nodes;
    private final Load load;
    private final Healthy healthy;
    private final int turns;
    private final Duration timeout;

    private CapacityBench(Nodes nodes, Load load, int turns, Duration timeout) {
        this.nodes = nodes;
        this.load = load;
        this.healthy = new Healthy(load);
        this.turns = turns;
        this.timeout = timeout;
    }

    /** Arguments: the cluster script, a working directory, the base port, the scale, nodes, turns, the timeout, benchmarks. */
    public static void main(String[] args) throws Exception {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroy)));
        print("%s node(s) and the client share %d cores", args[4], Runtime.getRuntime().availableProcessors());
        int exitCode = 0;
        for (String name : Arrays.stream(args).skip(7).distinct().toList()) {
            Nodes nodes = new Nodes(args[0], Path.of(args[1], "cluster-" + name), Integer.parseInt(args[2]), Integer.parseInt(args[4]));
            try {
                new CapacityBench(nodes, load(name), Integer.parseInt(args[5]), Duration.ofSeconds(Integer.parseInt(args[6])))
                        .run(name, Double.parseDouble(args[3]));
            } catch (Exception e) {
                print("  FAILED: %s", e);
                e.printStackTrace();
                exitCode = 1;
                nodes.cluster("stop");
            }
        }
        System.exit(exitCode);
    }

    private static Load load(String name) {
        return switch (name) {
            case "keys" -> new Keys();
            case "timers" -> new Timers();
            case "dead-letters" -> new DeadLetters();
            case "parked" -> new Parked();
            case "groups" -> new Groups();
            case "lite" -> new Lite();
            default -> throw new IllegalArgumentException("unknown benchmark " + name);
        };
    }

    private void run(String name, double scale) throws Exception {
        long full = Math.round(load.fullSize() * scale);
        nodes.cluster("start");
        long filled = 0;
        for (long size : new long[] {full / 10, full}) {
            print("%n%s: %,d", name, size);
            fillAndMeasure(filled, size);
            restartAndVerify(size);
            filled = size;
        }
        kill();
        nodes.cluster("wipe");
    }

    private void fillAndMeasure(long from, long to) throws Exception {
        try (Session loaded = new Session(nodes, TOPIC, timeout);
                Session control = new Session(nodes, "control-" + to, timeout)) {
            load.prepare(loaded);
            healthy.round(loaded, 1);
            long start = System.nanoTime();
            load.fill(loaded, from, to);
            print("  filling          %.1f s, %,.0f a second", secondsSince(start), (to - from) / secondsSince(start));
            load.measure(healthy, loaded, control, turns);
            control.admin.deleteTopic(control.name);
        }
        printFootprint("before restart");
    }

    private void restartAndVerify(long size) throws Exception {
        kill();
        long start = System.nanoTime();
        nodes.cluster("start");
        try (Session loaded = new Session(nodes, TOPIC, timeout)) {
            healthy.round(loaded, 1);
            print("  restart          %.1f s", secondsSince(start));
            print("  verified         %s", load.verify(loaded, size));
        }
        printFootprint("after restart");
    }

    private void printFootprint(String when) throws Exception {
        double heapKib = 0;
        double rssKib = 0;
        double stateBytes = 0;
        for (int id : nodes.ids()) {
            Nodes.Footprint footprint = nodes.footprint(id);
            heapKib = Math.max(heapKib, footprint.heapKib());
            rssKib = Math.max(rssKib, footprint.rssKib());
            stateBytes = Math.max(stateBytes, nodes.metric(id, "raftmq_state_bytes"));
        }
        print("  %-16s heap %.1f MiB, RSS %,.0f MiB, state %,.1f MiB", when, heapKib / 1024, rssKib / 1024, stateBytes / (1 << 20));
    }

    private void kill() throws Exception {
        nodes.cluster(Stream.concat(Stream.of("kill"), nodes.ids().stream().map(String::valueOf)).toArray(String[]::new));
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
