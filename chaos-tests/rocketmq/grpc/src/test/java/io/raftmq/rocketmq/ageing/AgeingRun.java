package io.raftmq.rocketmq.ageing;

import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.ClientEnvironment;
import io.raftmq.rocketmq.Loops;
import io.raftmq.rocketmq.delivery.Library;
import io.raftmq.rocketmq.delivery.Site;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The program behind {@code deploy/bench/ageing}. It writes to the working directory. */
public final class AgeingRun {
    private static final Duration VISIT_EVERY = Duration.ofSeconds(10);
    private static final String[] SETTINGS = {
        "topic.retention.time=60s",
        "retention.check=5s",
        "retention.carry-from=1MiB",
        "log.segment.bytes=16MiB",
        "log.spare.bytes=0",
        "state.write-buffer.bytes=8MiB",
        "state.check.interval=2m",
        "scrub.interval=2m",
        "rocketmq.metrics=true"
    };

    private final Report report = new Report();
    private final Broker broker;
    private final Duration duration;

    private AgeingRun(Broker broker, Duration duration) {
        this.broker = broker;
        this.duration = duration;
    }

    /** The argument is the duration in minutes. */
    public static void main(String[] args) {
        ClientEnvironment.PROPERTIES.forEach(System::setProperty);
        try {
            Broker broker = Broker.startProcesses("ageing", 3, SETTINGS); // stops when the JVM exits
            List<String> failures = new AgeingRun(broker, Duration.ofMinutes(Long.parseLong(args[0]))).run();
            System.out.println(failures.isEmpty() ? "PASSED" : "FAILED: " + String.join("; ", failures));
            System.exit(failures.isEmpty() ? 0 : 1);
        } catch (Exception | AssertionError e) {
            e.printStackTrace();
            System.out.println("FAILED: " + e);
            System.exit(1);
        }
    }

    private List<String> run() throws Exception {
        try (Site site = new Site(broker);
                Traffic traffic = new Traffic(broker, site, 0)) {
            Churn churn = new Churn(broker, site);
            traffic.start();
            try (Loops visitors = new Loops()) {
                for (Library library : Library.protocols()) {
                    visitors.add(0, count -> {
                        long start = System.nanoTime();
                        if (churn.hasRoom()) {
                            churn.visit(library);
                        }
                        sleepUntil(start + VISIT_EVERY.toNanos());
                    });
                }
                visitors.add(2_000, count -> churn.deleteDeparted());
                Thread.sleep(
                        Math.min(60_000, duration.toMillis() / 10)); // cold JVMs would lower the first third's rate
                measure(traffic.flows, churn);
                System.out.print("\n" + report.table());
            }
            traffic.finish();
            System.out.printf(
                    Locale.ROOT,
                    "No acknowledged message is missing: %,d messages and %,d visits; %,d sends failed%n",
                    traffic.flows.stream().mapToLong(Flow::processed).sum(),
                    churn.visits(),
                    traffic.flows.stream().mapToLong(Flow::failedSends).sum());
        }
        return report.failures();
    }

    private void measure(List<Flow> flows, Churn churn) throws Exception {
        long samples = 3 * Math.min(20, duration.toMinutes());
        long start = System.nanoTime();
        for (int sample = 1; sample <= samples; sample++) {
            long from = System.nanoTime();
            Map<Flow, Long> before = flows.stream().collect(Collectors.toMap(flow -> flow, Flow::processed));
            int visitsBefore = churn.visits();
            sleepUntil(start + duration.toNanos() / samples * sample);
            Map<Resource, Long> sums = sampleNodes(sample);
            report.addRate("visits a minute", (churn.visits() - visitsBefore) * 60e9 / (System.nanoTime() - from));
            double total = 0;
            for (Flow flow : flows) {
                double rate = (flow.processed() - before.get(flow)) * 1e9 / (System.nanoTime() - from);
                report.addRate("messages a second, " + flow.name, rate);
                total += rate;
            }
            System.out.printf(
                    Locale.ROOT,
                    "%d/%d: %,.0f messages a second, %d visits, all nodes %s%n",
                    sample,
                    samples,
                    total,
                    churn.visits(),
                    sums);
        }
    }

    private Map<Resource, Long> sampleNodes(int sample) throws Exception {
        Map<Resource, Long> sums = new EnumMap<>(Resource.class);
        for (NodeProbe node : NodeProbe.all(broker)) {
            Map<Resource, Double> usage = node.usage();
            usage.put(Resource.HEAP, node.heapMib(Path.of("n" + node.id() + "-" + sample + ".histogram")));
            usage.forEach((resource, value) -> sums.merge(resource, Math.round(value), Long::sum));
            usage.remove(Resource.SERIES); // they move between nodes with the leaders
            usage.forEach((resource, value) -> report.add(resource, "node " + node.id(), value));
        }
        report.add(Resource.SERIES, "all nodes", sums.get(Resource.SERIES));
        return sums;
    }

    private static void sleepUntil(long nanos) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(nanos - System.nanoTime());
    }
}
