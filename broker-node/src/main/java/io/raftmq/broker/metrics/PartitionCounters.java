package io.raftmq.broker.metrics;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What this node has stored and delivered as one partition's leader since it started. Thread-safe. */
public final class PartitionCounters {
    /** Clients choose group names; deliveries to further groups count only in the partition's total. */
    private static final int MAX_GROUPS = 10_000;

    private final Flow in = new Flow();
    private final Flow out = new Flow();
    private final Map<String, Flow> outByGroup = new ConcurrentHashMap<>();

    /** Messages and their bytes. */
    public static final class Flow {
        private final AtomicLong messages = new AtomicLong();
        private final AtomicLong bytes = new AtomicLong();

        private void add(long moreMessages, long moreBytes) {
            messages.addAndGet(moreMessages);
            bytes.addAndGet(moreBytes);
        }

        public long messages() {
            return messages.get();
        }

        public long bytes() {
            return bytes.get();
        }
    }

    public void stored(int messages, int bytes) {
        in.add(messages, bytes);
    }

    /** @param group null for a reader without one */
    public void delivered(@Nullable String group, long messages, long bytes) {
        if (messages == 0) {
            return;
        }
        out.add(messages, bytes);
        if (group != null && (outByGroup.size() < MAX_GROUPS || outByGroup.containsKey(group))) {
            outByGroup.computeIfAbsent(group, name -> new Flow()).add(messages, bytes);
        }
    }

    public Flow in() {
        return in;
    }

    public Flow out() {
        return out;
    }

    public Map<String, Flow> outByGroup() {
        return Collections.unmodifiableMap(outByGroup);
    }

    public void retainGroups(Predicate<String> exists) {
        outByGroup.keySet().removeIf(exists.negate());
    }
}
