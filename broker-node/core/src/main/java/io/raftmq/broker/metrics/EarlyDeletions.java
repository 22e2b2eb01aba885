package io.raftmq.broker.metrics;

import io.raftmq.client.wire.proto.EarlyDeletion;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Messages that partitions led here deleted for lack of space, by topic and by group. Keeps the most recent rows. Thread-safe. */
public final class EarlyDeletions {
    private static final int MAX_ROWS = 1_000;

    private record Key(String topic, String group) {}

    private final Map<Key, EarlyDeletion> rows = new LinkedHashMap<>();
    private final Map<Key, EarlyDeletion> outsideLedgers = new LinkedHashMap<>();
    private long messages;
    private long unconsumed;

    /** Counts one trim; {@code lost} says how many of its messages each group had not consumed. */
    public synchronized void add(
            String topic, long deleted, long notConsumed, Map<String, Long> lost, Set<String> inLedgers, long nowMs) {
        messages += deleted;
        unconsumed += notConsumed;
        lost.forEach((group, count) -> {
            add(rows, new Key(topic, group), count, count, nowMs);
            if (!inLedgers.contains(group)) {
                add(outsideLedgers, new Key(topic, group), count, count, nowMs);
            }
        });
        add(rows, new Key(topic, ""), deleted, notConsumed, nowMs);
        add(outsideLedgers, new Key(topic, ""), deleted, notConsumed, nowMs);
    }

    private static void add(Map<Key, EarlyDeletion> rows, Key key, long deleted, long notConsumed, long nowMs) {
        EarlyDeletion before = Objects.requireNonNullElse(rows.remove(key), EarlyDeletion.getDefaultInstance());
        rows.put(
                key,
                EarlyDeletion.newBuilder()
                        .setTopic(key.topic())
                        .setGroup(key.group())
                        .setMessages(before.getMessages() + deleted)
                        .setUnconsumed(before.getUnconsumed() + notConsumed)
                        .setLastMs(nowMs)
                        .setLastUnconsumedMs(notConsumed > 0 ? nowMs : before.getLastUnconsumedMs())
                        .build());
        if (rows.size() > MAX_ROWS) {
            rows.remove(rows.keySet().iterator().next());
        }
    }

    public synchronized List<EarlyDeletion> newestFirst() {
        List<EarlyDeletion> all = new ArrayList<>(rows.values());
        Collections.reverse(all);
        return all;
    }

    /** The topics' totals, and those losses of groups that no replicated ledger counts. */
    public synchronized List<EarlyDeletion> outsideLedgers() {
        return List.copyOf(outsideLedgers.values());
    }

    public synchronized long consumed() {
        return messages - unconsumed;
    }

    public synchronized long unconsumed() {
        return unconsumed;
    }
}
