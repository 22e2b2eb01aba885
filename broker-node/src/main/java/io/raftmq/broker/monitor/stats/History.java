package io.raftmq.broker.monitor.stats;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The last hour of samples of the cluster, its topics and its groups, since this node started. Only values other than 0 take memory:
 * about 10 MB at most. Thread-safe.
 */
public final class History {
    public static final int INTERVAL_SECONDS = 10;

    private static final int SAMPLES = 3_600 / INTERVAL_SECONDS;
    /** For topics and groups each. Those that become active after so many others get no samples until one is deleted or idle. */
    private static final int MAX_SERIES = 1_000;

    private final long[] times = new long[SAMPLES];
    private final boolean[] complete = new boolean[SAMPLES];
    private final Series cluster = new Series();
    private final Family topics = new Family();
    private final Family groups = new Family();
    private long taken;

    /**
     * @param messagesIn per second
     * @param messagesOut per second
     * @param complete false if any of the cluster's partitions was missing, so that the values may be too low
     */
    public record Sample(
            long timeMs, double messagesIn, double messagesOut, long lag, double lagSeconds, boolean complete) {}

    History() {}

    /** Oldest first. */
    public synchronized List<Sample> cluster() {
        return samples(cluster);
    }

    public synchronized List<Sample> topic(String name) {
        return topics.samples(name);
    }

    public synchronized List<Sample> group(String name) {
        return groups.samples(name);
    }

    synchronized void record(ClusterStats now) {
        int slot = (int) (taken % SAMPLES);
        times[slot] = now.timeMs();
        complete[slot] = now.isComplete();
        cluster.set(slot, now.rates(), now.backlog());
        topics.begin(slot, name -> now.topic(name).isPresent());
        now.topics().forEach(topic -> topics.set(topic.name(), slot, topic.rates(), topic.backlog()));
        groups.begin(slot, name -> !now.isComplete() || now.group(name).isPresent());
        now.groups().forEach(group -> groups.set(group.name(), slot, group.rates(), group.backlog()));
        taken++;
    }

    private List<Sample> samples(Series series) {
        List<Sample> samples = new ArrayList<>();
        for (long n = Math.max(0, taken - SAMPLES); n < taken; n++) {
            int slot = (int) (n % SAMPLES);
            samples.add(new Sample(
                    times[slot],
                    series.in.get(slot),
                    series.out.get(slot),
                    (long) series.lag.get(slot),
                    series.lagSeconds.get(slot),
                    complete[slot]));
        }
        return samples;
    }

    private final class Family {
        private final Map<String, Series> byName = new HashMap<>();

        void begin(int slot, Predicate<String> exists) {
            byName.values().forEach(series -> series.set(slot, Rates.NONE, Backlog.NONE));
            byName.entrySet().removeIf(each -> each.getValue().isEmpty() || !exists.test(each.getKey()));
        }

        void set(String name, int slot, Rates rates, Backlog backlog) {
            boolean active = rates.messagesIn() > 0 || rates.messagesOut() > 0 || backlog.lag() > 0;
            if (active && (byName.size() < MAX_SERIES || byName.containsKey(name))) {
                byName.computeIfAbsent(name, absent -> new Series()).set(slot, rates, backlog);
            }
        }

        /** Without a series it was idle; at the limit that is not known, so it has no samples. */
        List<Sample> samples(String name) {
            Series series = byName.get(name);
            if (series == null && byName.size() >= MAX_SERIES) {
                return List.of();
            }
            return History.this.samples(series == null ? new Series() : series);
        }
    }

    private static final class Series {
        private final Ring in = new Ring();
        private final Ring out = new Ring();
        private final Ring lag = new Ring();
        private final Ring lagSeconds = new Ring();

        void set(int slot, Rates rates, Backlog backlog) {
            in.set(slot, (float) rates.messagesIn());
            out.set(slot, (float) rates.messagesOut());
            lag.set(slot, (float) backlog.lag());
            lagSeconds.set(slot, (float) backlog.lagSeconds());
        }

        boolean isEmpty() {
            return in.nonZero + out.nonZero + lag.nonZero == 0;
        }
    }

    private static final class Ring {
        private float[] values = {};
        private int nonZero;

        void set(int slot, float value) {
            if (value == get(slot)) {
                return;
            }
            if (values.length == 0) {
                values = new float[SAMPLES];
            }
            nonZero += (value == 0 ? 0 : 1) - (values[slot] == 0 ? 0 : 1);
            values[slot] = value;
        }

        float get(int slot) {
            return values.length == 0 ? 0 : values[slot];
        }
    }
}
