package io.raftmq.broker.replica.runtime;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The polls that wait behind another with the same {@link Poll#sharesFate fate}, by fate and by deadline. Not thread-safe. */
final class PollQueues {
    static final Comparator<Entry> BY_ARRIVAL = Comparator.comparingLong(Entry::arrival);

    private static final Comparator<Entry> BY_DEADLINE =
            (a, b) -> Long.signum(a.poll.deadlineNanos() - b.poll.deadlineNanos());

    /** @param fate the poll's, when it was last looked at */
    record Entry(Poll poll, long arrival, @Nullable String fate) {
        boolean isCurrent() {
            return Objects.equals(fate, poll.sharesFate());
        }

        Entry current() {
            return isCurrent() ? this : new Entry(poll, arrival, poll.sharesFate());
        }
    }

    private final Map<String, NavigableSet<Entry>> byFate = new HashMap<>();
    private final NavigableSet<Entry> byDeadline = new TreeSet<>(BY_DEADLINE.thenComparing(BY_ARRIVAL));

    int size() {
        return byDeadline.size();
    }

    Stream<Entry> stream() {
        return byDeadline.stream();
    }

    void add(Entry entry) {
        byFate.computeIfAbsent(Objects.requireNonNull(entry.fate), fate -> new TreeSet<>(BY_ARRIVAL))
                .add(entry);
        byDeadline.add(entry);
    }

    /** Long.MAX_VALUE if there is none. */
    long nanosToDeadline(long nowNanos) {
        return byDeadline.isEmpty()
                ? Long.MAX_VALUE
                : Math.max(0, byDeadline.first().poll.deadlineNanos() - nowNanos);
    }

    void takeOldest(String fate, Consumer<Entry> taker) {
        NavigableSet<Entry> queue = byFate.get(fate);
        if (queue != null) {
            taker.accept(remove(queue.first()));
        }
    }

    @Nullable
    Entry takeNewest(String fate) {
        NavigableSet<Entry> queue = byFate.get(fate);
        return queue == null ? null : remove(queue.last());
    }

    void takeExpired(long nowNanos, Consumer<Entry> taker) {
        while (nanosToDeadline(nowNanos) == 0) {
            taker.accept(remove(byDeadline.first()));
        }
    }

    void takeIf(Predicate<Entry> test, Consumer<Entry> taker) {
        for (Entry entry : stream().filter(test).toList()) {
            taker.accept(remove(entry));
        }
    }

    private Entry remove(Entry entry) {
        byFate.computeIfPresent(entry.fate, (fate, queue) -> queue.remove(entry) && queue.isEmpty() ? null : queue);
        byDeadline.remove(entry);
        return entry;
    }
}
