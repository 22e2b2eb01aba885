package io.raftmq.broker.replica.runtime;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/**
 * How many of a partition's messages each group's filter has dropped. A message counts once, however often it is read. Not
 * replicated: one leadership long, and owned by the partition's loop.
 */
public final class FilteredCounts {

    private static final int KEPT = 10_000;
    private static final Count NONE = new Count(0, 0);

    /** @param end offsets below it have been counted */
    private record Count(long dropped, long end) {}

    private final Map<String, Count> byGroup = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Count> eldest) {
            return size() > KEPT;
        }
    };

    /**
     * The group has moved over the offsets {@code [from, to)}.
     *
     * @param passingFrom how many messages between a given offset of that range and {@code to} passed the filter
     */
    public void add(String group, long from, long to, LongUnaryOperator passingFrom) {
        Count before = byGroup.getOrDefault(group, NONE);
        long first = Math.max(from, before.end());
        if (first < to) {
            byGroup.put(group, new Count(before.dropped() + to - first - passingFrom.applyAsLong(first), to));
        }
    }

    /** The group has dropped messages that it had kept at first. */
    public void add(String group, long dropped) {
        if (dropped > 0) {
            Count before = byGroup.getOrDefault(group, NONE);
            byGroup.put(group, new Count(before.dropped() + dropped, before.end()));
        }
    }

    public long of(String group) {
        return byGroup.getOrDefault(group, NONE).dropped();
    }

    void forget(String group) {
        byGroup.remove(group);
    }
}
