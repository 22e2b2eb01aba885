package io.raftmq.broker.metrics;

import io.raftmq.client.wire.BatchKind;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What this node has done as one partition's leader since it started. Thread-safe. */
public final class PartitionCounters {
    /** The upper bounds of the message size histogram, as in RocketMQ; one more bucket has none. */
    public static final List<Integer> SIZE_BOUNDS = List.of(1 << 10, 4 << 10, 512 << 10, 1 << 20, 2 << 20, 4 << 20);

    /** Clients choose group names; further groups count only in the partition's totals. */
    private static final int MAX_GROUPS = 10_000;

    private static final int MAX_UNCOMMITTED = 64;
    private static final int MAX_NAME_LENGTH = 255;

    private final Flow in = new Flow();
    private final Flow out = new Flow();
    private final AtomicLongArray sizes = new AtomicLongArray(SIZE_BOUNDS.size() + 1);
    private final AtomicLongArray events = new AtomicLongArray(Event.values().length);
    private final Map<String, Group> groups = new ConcurrentHashMap<>();
    private final Map<String, Flow> uncommitted = new LinkedHashMap<>();

    /** What happens to delayed and transactional messages. */
    public enum Event {
        TIMER_SCHEDULED,
        TIMER_FIRED,
        TIMER_CANCELLED,
        TRANSACTION_BEGUN,
        TRANSACTION_COMMITTED,
        TRANSACTION_ROLLED_BACK,
        TRANSACTION_EXPIRED
    }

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

    /** One consumer group's counters. */
    public record Group(Flow out, AtomicLong deadLettered) {}

    /** Each message of a batch counts with the batch's average size. */
    public void stored(BatchKind kind, int messages, int bytes) {
        if (messages == 0) {
            return;
        }
        in.add(messages, bytes);
        int size = bytes / messages;
        int bucket = 0;
        while (bucket < SIZE_BOUNDS.size() && size > SIZE_BOUNDS.get(bucket)) {
            bucket++;
        }
        sizes.addAndGet(bucket, messages);
        if (kind.isHeld()) {
            add(kind == BatchKind.TIMED ? Event.TIMER_SCHEDULED : Event.TRANSACTION_BEGUN, messages);
        }
    }

    /** @param name the group's; null for a reader without one */
    public void delivered(@Nullable String name, long messages, long bytes) {
        if (messages == 0) {
            return;
        }
        out.add(messages, bytes);
        Group group = name == null ? null : group(name);
        if (group != null) {
            group.out().add(messages, bytes);
        }
    }

    /**
     * Adds a delivery that is already in the partition's totals to a pull consumer's group. Such a group exists only from its first
     * commit on, so its deliveries are set aside until {@link #retainGroups} finds it.
     *
     * @param name as the client gave it; empty for none
     */
    public void pulled(String name, long messages, long bytes) {
        if (messages == 0 || name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
            return;
        }
        Group known = groups.get(name);
        if (known != null) {
            known.out().add(messages, bytes);
            return;
        }
        synchronized (uncommitted) {
            uncommitted.computeIfAbsent(name, absent -> new Flow()).add(messages, bytes);
            if (uncommitted.size() > MAX_UNCOMMITTED) {
                uncommitted.remove(uncommitted.keySet().iterator().next());
            }
        }
    }

    public void deadLettered(String name, long messages) {
        Group group = group(name);
        if (group != null) {
            group.deadLettered().addAndGet(messages);
        }
    }

    private @Nullable Group group(String name) {
        Group known = groups.get(name);
        return known != null || groups.size() >= MAX_GROUPS
                ? known
                : groups.computeIfAbsent(name, absent -> new Group(new Flow(), new AtomicLong()));
    }

    @SuppressWarnings("EnumOrdinal") // only an index in memory
    public void add(Event event, long messages) {
        events.addAndGet(event.ordinal(), messages);
    }

    @SuppressWarnings("EnumOrdinal")
    public long count(Event event) {
        return events.get(event.ordinal());
    }

    /** Messages in one bucket of {@link #SIZE_BOUNDS}. */
    public long ofSize(int bucket) {
        return sizes.get(bucket);
    }

    public Flow in() {
        return in;
    }

    public Flow out() {
        return out;
    }

    public Map<String, Group> groups() {
        return Collections.unmodifiableMap(groups);
    }

    public void retainGroups(Predicate<String> exists) {
        groups.keySet().removeIf(exists.negate());
        synchronized (uncommitted) {
            uncommitted.forEach((name, pulled) -> {
                Group group = exists.test(name) ? group(name) : null;
                if (group != null) {
                    group.out().add(pulled.messages(), pulled.bytes());
                }
            });
            uncommitted.keySet().removeIf(exists);
        }
    }
}
