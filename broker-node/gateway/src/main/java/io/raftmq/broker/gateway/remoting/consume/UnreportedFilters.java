package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.filter.Filter;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The filters whose last member left before this node's metadata had them. They are awaited from memory for a moment, so that other
 * members do not commit past their messages while the report is in flight. Thread-safe.
 */
final class UnreportedFilters {
    private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Key(String group, String topic, Filter filter) {}

    private final Map<Key, Long> leftNanos = new ConcurrentHashMap<>();
    private final AtomicLong expiries = new AtomicLong();
    private final LongSupplier nanos;

    UnreportedFilters(LongSupplier nanos) {
        this.nanos = nanos;
    }

    void add(String group, String topic, Filter filter) {
        expire();
        leftNanos.put(new Key(group, topic, filter), nanos.getAsLong());
    }

    /** @param reported the topic's filters in the metadata, which decides from now on when they end */
    List<Filter> of(String group, String topic, Collection<Filter> reported) {
        expire();
        reported.forEach(filter -> leftNanos.remove(new Key(group, topic, filter)));
        return leftNanos.keySet().stream()
                .filter(key -> key.group().equals(group) && key.topic().equals(topic))
                .map(Key::filter)
                .toList();
    }

    boolean isEmpty() {
        return leftNanos.isEmpty();
    }

    /** Rises whenever a filter's time is over. */
    long expiries() {
        expire();
        return expiries.get();
    }

    private void expire() {
        if (!isEmpty() && leftNanos.values().removeIf(at -> nanos.getAsLong() - at >= KEEP_NANOS)) {
            expiries.incrementAndGet();
        }
    }
}
