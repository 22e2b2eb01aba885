package console;

import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicPartition;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Measures what an open console costs a producer, and how long each page takes. The method is in the README. */
public final class ConsoleBench {
    private static final int GOAL_MS = 300;
    private static final int GOAL_PERCENT = 5;
    private static final int IN_FLIGHT = 1_024;
    private static final int REFRESH_MS = 3_000;
    private static final int REFRESHES_PER_TURN = 2;
    private static final int IDLE_MS = 6_000;

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final LongAdder acknowledged = new LongAdder();
    private final Map<String, Integer> incomplete = new LinkedHashMap<>();
    private final String site;
    private final List<View> views;
    private volatile boolean producing = true;

    /** @param expected a part of the page, so that an error or an empty list is noticed */
    private record View(String path, String expected, boolean live) {}

    private ConsoleBench(String site, Population population) {
        this.site = site;
        String row = "data-row=";
        views = List.of(
                new View("/", "id=\"busiest\"", true),
                new View("/groups", row, true),
                new View("/topics", row, true),
                new View("/topics/wide", "data-row=\"wide/0\"", true),
                new View("/topics/topic-0", "data-row=\"group-0\"", true),
                new View("/groups/retrying", "data-row=\"wide/0\"", true),
                new View("/messages?topic=wide", row, true),
                new View("/messages/" + population.traced(), "data-timeline=\"group-0\"", true),
                new View("/nodes", row, true),
                new View("/nodes/2", row, true),
                new View("/dead-letters", "data-row=\"dead\"", true),
                new View("/waiting", row, true),
                new View("/waiting?topic=wide", row, true),
                new View("/clients", row, true),
                new View("/groups?groups-sort=-4&groups-q=group", row, true),
                new View("/groups/retrying/outstanding?topic=wide", row, false),
                new View("/dead-letters/dead", row, false),
                new View("/messages", row, false),
                new View("/messages?id=" + population.traced(), row, false),
                new View("/messages?topic=topic-0&key=key-0", row, false),
                new View("/messages?topic=wide&key=key-0", row, false),
                new View("/users", "data-notice=\"info\"", false),
                new View("/quotas", "id=\"quotas\"", false),
                new View("/audit", row, false));
    }

    /** Arguments: the base port, partitions, groups, rounds, seconds. */
    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> fail(failure));
        int basePort = Integer.parseInt(args[0]);
        int seconds = Integer.parseInt(args[4]);
        RaftMqClient client = RaftMqClient.connect("127.0.0.1:" + (basePort + 1));
        long began = System.nanoTime();
        Population population = Population.create(client, Integer.parseInt(args[1]), Integer.parseInt(args[2]));
        print(
                "Created %,d partitions and %,d groups in %.0f s; 3 nodes and the client share %d cores",
                population.partitions().size(),
                client.admin().listGroups().size(),
                msSince(began) / 1_000,
                Runtime.getRuntime().availableProcessors());
        ConsoleBench bench = new ConsoleBench("http://127.0.0.1:" + (basePort + 21), population);
        new Thread(() -> trickle(client.producer(), population.partitions())).start();
        Thread load = new Thread(() -> bench.produce(client.producer()));
        load.start();
        bench.timePages(seconds);
        bench.reportIncomplete("the warm-up");
        bench.measureCost(Integer.parseInt(args[3]));
        boolean valid = bench.reportIncomplete("the producer's turns");
        bench.producing = false;
        load.join();
        bench.measurePages(seconds);
        valid &= bench.reportIncomplete("the measurement of the pages");
        System.exit(valid ? 0 : 1);
    }

    /** Returns whether all responses since the last call had the expected content. */
    private boolean reportIncomplete(String phase) {
        boolean complete = incomplete.isEmpty();
        if (!complete) {
            print("Responses that lacked their expected content during %s: %s", phase, incomplete);
        }
        incomplete.clear();
        return complete;
    }

    private static void trickle(Producer producer, List<TopicPartition> partitions) {
        long began = System.nanoTime();
        for (int sent = 0; ; sent++) {
            producer.sendAsync(Population.message(partitions.get(sent % partitions.size())).build())
                    .whenComplete((receipt, failure) -> fail(failure));
            sleepUntil(began, sent * 5L);
        }
    }

    private void produce(Producer producer) {
        Message message = Message.of(Population.LOAD, new byte[128]);
        Semaphore window = new Semaphore(IN_FLIGHT);
        while (producing) {
            window.acquireUninterruptibly();
            producer.sendAsync(message).whenComplete((receipt, failure) -> {
                fail(failure);
                acknowledged.increment();
                window.release();
            });
        }
        producer.close();
    }

    private void measureCost(int rounds) throws Exception {
        print("%n%5s %16s %16s %8s", "round", "closed, msg/s", "open, msg/s", "cost");
        List<View> live = views.stream().filter(View::live).toList();
        List<Double> costs = new ArrayList<>();
        int refreshes = 0;
        for (int round = 0; round < rounds; round++) {
            Map<Boolean, Double> rates = new LinkedHashMap<>();
            for (boolean open : List.of(round % 2 == 0, round % 2 != 0)) {
                long began = System.nanoTime();
                long before = acknowledged.sum();
                for (int refresh = 1; refresh <= REFRESHES_PER_TURN; refresh++) {
                    if (open) {
                        time(live.get(refreshes++ % live.size()));
                    }
                    sleepUntil(began, (long) refresh * REFRESH_MS);
                }
                rates.put(open, (acknowledged.sum() - before) * 1_000 / msSince(began));
            }
            costs.add(100 * (1 - rates.get(true) / rates.get(false)));
            print("%5d %,16.0f %,16.0f %6.1f %%", round + 1, rates.get(false), rates.get(true), costs.get(round));
        }
        print(
                "An open console costs producers %.1f %% (median; %.1f to %.1f). Goal of under %d %%: %s",
                median(costs), Collections.min(costs), Collections.max(costs), GOAL_PERCENT, verdict(median(costs) < GOAL_PERCENT));
    }

    private void measurePages(int seconds) throws Exception {
        Map<String, List<Double>> times = timePages(seconds);
        List<Double> afterIdle = new ArrayList<>();
        for (int i = 0; i < Math.max(1, seconds / 10); i++) {
            Thread.sleep(IDLE_MS);
            afterIdle.add(time(views.get(0)));
        }
        times.put("/ after 6 s without a viewer", afterIdle);
        print("%n%-42s %8s %11s %11s", "page", "requests", "median, ms", "maximum, ms");
        times.forEach((page, ms) -> print("%-42s %8d %11.1f %11.1f", page, ms.size(), median(ms), Collections.max(ms)));
        double median = times.values().stream().mapToDouble(ConsoleBench::median).max().orElseThrow();
        double maximum = times.values().stream().mapToDouble(Collections::max).max().orElseThrow();
        print(
                "Goal of under %d ms: %s by the highest median (%.0f ms), %s by the highest maximum (%.0f ms)",
                GOAL_MS, verdict(median < GOAL_MS), median, verdict(maximum < GOAL_MS), maximum);
    }

    private Map<String, List<Double>> timePages(int seconds) throws Exception {
        Map<String, List<Double>> times = new LinkedHashMap<>();
        long began = System.nanoTime();
        do {
            for (View view : views) {
                times.computeIfAbsent(view.path(), path -> new ArrayList<>()).add(time(view));
            }
        } while (msSince(began) < seconds * 1_000.0);
        return times;
    }

    /** Milliseconds until the last byte. */
    private double time(View view) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(site + view.path()))
                .header("Accept", "text/html")
                .timeout(Duration.ofSeconds(60))
                .build();
        long began = System.nanoTime();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        double ms = msSince(began);
        if (response.statusCode() != 200 || !response.body().contains(view.expected())) {
            incomplete.merge(view.path() + " (status " + response.statusCode() + ")", 1, Integer::sum);
        }
        return ms;
    }

    private static double median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return (sorted.get(sorted.size() / 2) + sorted.get((sorted.size() - 1) / 2)) / 2;
    }

    private static double msSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }

    private static void sleepUntil(long beganNanos, long ms) {
        try {
            TimeUnit.NANOSECONDS.sleep(beganNanos + ms * 1_000_000 - System.nanoTime());
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String verdict(boolean reached) {
        return reached ? "reached" : "MISSED";
    }

    private static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }

    /** Does nothing for null. */
    private static void fail(Throwable failure) {
        if (failure != null) {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }
}
