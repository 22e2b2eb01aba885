package peers;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/**
 * What a reader that catches up costs producers. The producers' maximum is measured first; then they send at half of it, alone and
 * with the reader of another, full topic beside them. The turns are short and go A B B A, and each pair of them has a topic that is
 * deleted after it: so what the machine does meanwhile befalls both sides alike, and the disk need not keep what all turns wrote.
 * The reader has a client of its own, as a consumer of Kafka always has.
 * Options: count= and readParts= (stored messages and their partitions), secs= and warmSecs= (of a turn), pairs=, keep=1 (the full topic
 * serves this process's later measurements too)
 */
final class Beside {
    private static final int IN_FLIGHT = 4096;

    private record Pair(Paced alone, Paced beside) {}

    private record Full(String topic, int count) {}

    private static Full kept;

    private final Driver driver;
    private final int parts = Bench.i("parts", 8), readParts = Bench.i("readParts", parts), size = Bench.i("size", 1024);
    private final int secs = Bench.i("secs", 2), warm = Bench.i("warmSecs", 1);

    private Beside(Driver driver) {
        this.driver = driver;
    }

    static void run(Driver d) throws Exception {
        new Beside(d).measure();
    }

    private void measure() throws Exception {
        Full full = kept == null ? fill() : kept;
        if (Bench.opt.containsKey("keep")) kept = full;
        double most = most();
        int rate = (int) (most / 2);
        List<Pair> pairs = new ArrayList<>();
        try (Driver readers = Bench.newDriver(); Rereader reader = new Rereader(readers, full.topic, full.count)) {
            Warm.until(() -> pair(rate, reader, true));
            reader.forget();
            for (int k = 0; k < Bench.i("pairs", 12); k++) pairs.add(pair(rate, reader, k % 2 == 0));
            Bench.res.put("readPerS", reader.perSecond());
        }
        Bench.shape(parts, size);
        Bench.res.put("readParts", readParts);
        Bench.res.put("mostPerS", most);
        Bench.res.put("rate", rate);
        report(pairs);
        if (kept == null) driver.deleteTopic(full.topic);
    }

    private Full fill() throws Exception {
        String topic = Bench.topic();
        int count = CatchUp.store(driver, topic, readParts, size, Bench.i("count", 1_000_000));
        Deliveries.readBack(driver, topic, count);
        return new Full(topic, count);
    }

    private double most() throws Exception {
        String topic = Bench.topic();
        driver.createTopic(topic, parts);
        try (Driver.Sender sender = driver.sender(topic, Bench.opt)) {
            Warm.up(sender, size);
            return Bench.rate(sender, size, 2, IN_FLIGHT);
        } finally {
            driver.deleteTopic(topic);
        }
    }

    private Pair pair(int rate, Rereader reader, boolean aloneFirst) throws Exception {
        String topic = Bench.topic();
        driver.createTopic(topic, parts);
        Pair pair = new Pair(new Paced(driver, topic, parts, size, rate, secs, warm), new Paced(driver, topic, parts, size, rate, secs, warm));
        if (aloneFirst) pair.alone.measure(null);
        reader.readDuring(warm, () -> pair.beside.measure(null));
        if (!aloneFirst) pair.alone.measure(null);
        driver.deleteTopic(topic);
        return pair;
    }

    private static void report(List<Pair> pairs) {
        Histogram alone = Bench.histo(), beside = Bench.histo();
        List<String> each = new ArrayList<>();
        for (Pair pair : pairs) {
            alone.add(pair.alone.send);
            beside.add(pair.beside.send);
            Bench.add("errors", pair.alone.errors.get() + pair.beside.errors.get());
            Bench.add("neverAnswered", pair.alone.neverAnswered() + pair.beside.neverAnswered());
            each.add(String.format(Locale.ROOT, "%.1f:%.1f", p99Ms(pair.alone.send), p99Ms(pair.beside.send)));
        }
        Bench.lat("alone", alone);
        Bench.lat("beside", beside);
        Bench.res.put("besideRatio", ratio(beside, alone));
        Bench.res.put("middlePairRatio", pairs.stream().mapToDouble(pair -> ratio(pair.beside.send, pair.alone.send)).sorted().toArray()[pairs.size() / 2]);
        Bench.res.put("pairsP99ms", String.join(" ", each));
    }

    private static double p99Ms(Histogram nanos) {
        return nanos.getValueAtPercentile(99) / 1e6;
    }

    /** How many times a p99 is another one. */
    static double ratio(Histogram now, Histogram before) {
        return (double) now.getValueAtPercentile(99) / Math.max(1, before.getValueAtPercentile(99));
    }
}
