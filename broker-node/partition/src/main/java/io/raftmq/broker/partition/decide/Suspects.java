package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.result.Received.LeasedRun;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the message that kills its consumers. A prefetch lease that runs out costs no attempt, since nobody knows which of its
 * messages were begun. A message to which that has happened twice is a suspect: consumers process it alone and say so first, and
 * if that lease runs out too, it is a failed attempt.
 *
 * <p>Only the leader's memory has this. What it forgets costs a poison message more deliveries, never a healthy one an attempt.
 */
final class Suspects {
    /** The first timeout is mostly an ordinary crash, after which everything is to be redelivered at full speed. */
    static final int TIMEOUTS = 2;

    private static final int MAX_MESSAGES = 10_000;
    private static final long NO_LEASE = 0;

    private record Key(int group, long offset) {}

    /** @param aloneUnder the lease under which a consumer began it alone */
    private record History(int timeouts, long aloneUnder) {}

    private final TreeMap<Key, History> histories =
            new TreeMap<>(Comparator.comparingInt(Key::group).thenComparingLong(Key::offset));

    /** The same keys, by their last timeout: what abandoned groups left behind makes room first. */
    private final Set<Key> byAge = new LinkedHashSet<>();

    /** A prefetch lease of these messages ran out, and was not counted. */
    void timedOut(int group, Run run) {
        for (long offset = run.first(); offset < run.end(); offset++) {
            Key key = new Key(group, offset);
            if (!byAge.remove(key) && byAge.size() >= MAX_MESSAGES) {
                Key oldest = byAge.iterator().next();
                byAge.remove(oldest);
                histories.remove(oldest);
            }
            byAge.add(key);
            histories.merge(
                    key,
                    new History(1, NO_LEASE),
                    (before, first) -> new History(Math.min(TIMEOUTS, before.timeouts + 1), NO_LEASE));
        }
    }

    /** A consumer begins the first message of this leased run, and nothing else. */
    void begunAlone(int group, Run run) {
        histories.computeIfPresent(
                new Key(group, run.first()), (key, before) -> new History(before.timeouts, run.leaseId()));
    }

    /** The offsets of the run that were begun alone under its lease, in order. */
    List<Long> alone(int group, Run run) {
        List<Long> alone = new ArrayList<>();
        within(group, run.first(), run.end()).forEach((key, history) -> {
            if (history.aloneUnder == run.leaseId()) {
                alone.add(key.offset);
            }
        });
        return alone;
    }

    /** The offsets of the suspects among these messages. */
    List<Long> among(int group, List<LeasedRun> runs) {
        if (histories.isEmpty()) {
            return List.of();
        }
        List<Long> suspects = new ArrayList<>();
        for (LeasedRun run : runs) {
            within(group, run.firstOffset(), run.firstOffset() + run.count()).forEach((key, history) -> {
                if (history.timeouts >= TIMEOUTS) {
                    suspects.add(key.offset);
                }
            });
        }
        return suspects;
    }

    /** A consumer reported an outcome of these messages, so they did not kill it. */
    void clear(int group, List<Run> runs) {
        if (!histories.isEmpty()) {
            for (Run run : runs) {
                NavigableMap<Key, History> reported = within(group, run.first(), run.end());
                reported.keySet().forEach(byAge::remove);
                reported.clear();
            }
        }
    }

    private NavigableMap<Key, History> within(int group, long from, long to) {
        return histories.subMap(new Key(group, from), true, new Key(group, to), false);
    }
}
