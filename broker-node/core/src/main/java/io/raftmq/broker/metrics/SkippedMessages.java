package io.raftmq.broker.metrics;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Messages that went before a group had consumed them, at partitions led here, since the start. Only of the groups that lost
 * some last, since names of groups come and go for ever. Thread-safe.
 */
public final class SkippedMessages {
    private static final int MOST_GROUPS = 1_000;

    private final Map<String, Long> byGroup = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
            return size() > MOST_GROUPS;
        }
    };

    public synchronized void add(Map<String, Long> skipped) {
        skipped.forEach((group, messages) -> {
            Long before = byGroup.remove(group); // so that it is put behind all others
            byGroup.put(group, before == null ? messages : before + messages);
        });
    }

    /** How many the group lost. */
    public synchronized long of(String group) {
        return byGroup.getOrDefault(group, 0L);
    }

    /** The groups that lost some. */
    public synchronized Set<String> groups() {
        return Set.copyOf(byGroup.keySet());
    }
}
