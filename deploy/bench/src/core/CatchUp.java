package peers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Stored messages, read from their start by one new group after the other. Readers differ by their turn, for caches fill. */
final class CatchUp {
    private static final int WARMING_READERS = 20;

    /** What tells one reader's turn from another's; each is reported as a list, under its name. */
    private static final List<String> OF_EACH = List.of("seconds", "serverCpuS", "clientCpuS", "compilingS", "stealS", "diskReadGB");

    private record Reader(double secondsPerMessage, Map<String, Object> figures) {
        double figure(String name) { return (Double) figures.get(name); }
        double serverCpuSPerM() { return figure("serverCpuSPerM"); }
        double compilingS() { return figure("compilingS"); }
    }

    static void run(Driver d) throws Exception {
        int parts = Bench.i("parts", 8), size = Bench.i("size", 1024), count = Bench.i("count", 1_000_000);
        if (!Bench.opt.containsKey("topic")) Warm.until(() -> readers(d, Bench.topic(), parts, size, count / 10));
        String topic = Bench.topic();
        int stored = Bench.s("exists", "0").equals("1") ? count : store(d, topic, parts, size, count);
        Bench.shape(parts, size);
        List<Reader> readers = new ArrayList<>();
        for (int turn = 0; turn < Bench.i("rounds", 3); turn++) readers.add(read(d, topic, stored));
        report(readers, stored, size);
        if (!Bench.opt.containsKey("topic")) d.deleteTopic(topic);
    }

    /** A small backlog with a first, a second and many later readers: compilers count calls, and a GB is but a thousand fetches. */
    private static void readers(Driver d, String topic, int parts, int size, int count) throws Exception {
        int stored = store(d, topic, parts, size, count);
        for (int turn = 0; turn < WARMING_READERS; turn++) read(d, topic, stored);
        d.deleteTopic(topic);
    }

    /** Answers how many were stored. */
    static int store(Driver d, String topic, int parts, int size, int count) throws Exception {
        d.createTopic(topic, parts);
        AtomicLong failed = new AtomicLong();
        try (Driver.Sender sender = d.sender(topic, Bench.opt)) {
            Bench.blast(sender, size, count, Bench.i("threads", 2), Bench.i("inflight", 1024), null, failed);
        }
        Bench.add("errors", failed.get());
        return count - (int) failed.get();
    }

    private static Reader read(Driver d, String topic, int stored) throws Exception {
        Map<String, String> options = new HashMap<>(Bench.opt);
        options.put("group", "g" + Long.toString(System.nanoTime(), 36));
        AtomicLong got = new AtomicLong();
        CountDownLatch all = new CountDownLatch(1);
        Bench.begin();
        long begin = System.nanoTime();
        try (Driver.Receiver receiver = d.receiver(topic, options, body -> {
            if (got.incrementAndGet() == stored) all.countDown();
        })) {
            if (!all.await(Bench.i("maxSecs", 120), TimeUnit.SECONDS)) Bench.res.put("incomplete", got.get());
            double seconds = (System.nanoTime() - begin) / 1e9;
            long messages = Math.max(1, got.get());
            Bench.end(messages);
            return new Reader(seconds / messages, Map.copyOf(Bench.res));
        }
    }

    private static void report(List<Reader> readers, int stored, int size) {
        double rate = 1 / median(readers, Reader::secondsPerMessage);
        Bench.res.put("count", stored);
        Bench.res.put("rounds", readers.size());
        Bench.res.put("msgPerS", rate);
        Bench.res.put("MBPerS", rate * size / 1e6);
        Bench.res.put("serverCpuSPerM", median(readers, Reader::serverCpuSPerM));
        report("first", readers.subList(0, 1));
        if (readers.size() > 1) report("second", readers.subList(1, 2));
        report("all", readers);
        for (String name : OF_EACH)
            Bench.res.put(name + "ByTurn", readers.stream().map(reader -> String.format(Locale.ROOT, "%.2f", reader.figure(name))).collect(Collectors.joining(" ")));
    }

    private static void report(String who, List<Reader> readers) {
        Bench.res.put(who + "PerS", 1 / readers.stream().mapToDouble(Reader::secondsPerMessage).average().orElseThrow());
        Bench.res.put(who + "CpuSPerM", readers.stream().mapToDouble(Reader::serverCpuSPerM).average().orElseThrow());
        Bench.res.put(who + "CompilingS", readers.stream().mapToDouble(Reader::compilingS).average().orElseThrow());
    }

    private static double median(List<Reader> readers, ToDoubleFunction<Reader> figure) {
        return readers.stream().mapToDouble(figure).sorted().toArray()[readers.size() / 2];
    }
}
