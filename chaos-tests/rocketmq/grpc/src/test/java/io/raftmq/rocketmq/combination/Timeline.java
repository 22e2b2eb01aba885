package io.raftmq.rocketmq.combination;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What was done to the cluster and when, and the violations that were found. Times are milliseconds since the history began. */
final class Timeline {
    static final long NEVER = Long.MAX_VALUE / 2;
    static final String ALL_WORKLOADS = "all";

    private final Instant origin = Instant.ofEpochMilli(System.currentTimeMillis());
    private final List<Event> events = new CopyOnWriteArrayList<>();
    private final List<String> violations = new CopyOnWriteArrayList<>();

    /** Decides what an event excuses. */
    enum Effect {
        NONE,
        /** Leaders or connections move, and no send may fail. */
        PLANNED,
        FAULT,
        /** The group's members change. */
        REBALANCE,
        RESET,
        /** The topic may refuse sends. */
        BACKLOG_LIMIT,
        /** What is written meanwhile may never reach the promoted site. */
        DISASTER
    }

    interface Action {
        void run() throws Exception;
    }

    record Event(String name, String workload, Effect effect, long start, long end) {
        @Override
        public String toString() {
            return "%6d to %6s %s: %s".formatted(start, end == NEVER ? "now" : end, workload, name);
        }
    }

    long now() {
        return System.currentTimeMillis() - origin.toEpochMilli();
    }

    Instant instant(long time) {
        return origin.plusMillis(time);
    }

    void record(Object name, Effect effect, Action action) throws Exception {
        record(name, ALL_WORKLOADS, effect, action);
    }

    void record(Object name, String workload, Effect effect, Action action) throws Exception {
        Event open = new Event(name.toString(), workload, effect, now(), NEVER);
        events.add(open);
        System.out.println("history: " + open);
        try {
            action.run();
        } finally {
            events.set(events.indexOf(open), new Event(open.name(), workload, effect, open.start(), now()));
        }
    }

    /** Records an event that takes no time. */
    void mark(String name, String workload, Effect effect) {
        events.add(new Event(name, workload, effect, now(), now()));
    }

    /** The events with these effects that concern a workload and overlap a span of time. */
    List<Event> during(String workload, long from, long to, Effect... effects) {
        return events.stream()
                .filter(event -> event.start() <= to
                        && event.end() >= from
                        && List.of(effects).contains(event.effect()))
                .filter(event ->
                        event.workload().equals(workload) || event.workload().equals(ALL_WORKLOADS))
                .toList();
    }

    void violation(String text) {
        System.out.println("history: violation: " + text);
        violations.add(text);
    }

    /** A failure is a violation, after which the history goes on. */
    void require(Object what, Action action) {
        try {
            action.run();
        } catch (Exception | AssertionError e) {
            e.printStackTrace(System.out);
            violation(what + " failed at " + now() + ": " + e);
        }
    }

    /** As {@link #require}, on a new thread. */
    CompletableFuture<Void> fork(Object what, Action action) {
        return CompletableFuture.runAsync(
                () -> require(what, action), task -> new Thread(task, what.toString()).start());
    }

    /** Runs an action for each item, all at once, and waits for them. */
    <T> void forEach(Collection<T> items, Function<T, Action> action) {
        items.stream().map(item -> fork(item, action.apply(item))).toList().forEach(CompletableFuture::join);
    }

    /** Repeats an action until it succeeds, and throws its last failure if the time is over. */
    void within(int seconds, Action action) throws Exception {
        long deadline = now() + seconds * 1_000L;
        while (true) {
            try {
                action.run();
                return;
            } catch (Exception | AssertionError notYet) {
                if (now() > deadline) {
                    throw notYet;
                }
                Thread.sleep(500);
            }
        }
    }

    List<String> violations() {
        return violations;
    }

    @Override
    public String toString() {
        return events.stream()
                .map(event -> "\n  " + event)
                .collect(Collectors.joining("", "events, in ms since " + origin, ""));
    }
}
