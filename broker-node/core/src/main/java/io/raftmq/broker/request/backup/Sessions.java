package io.raftmq.broker.request.backup;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A bounded table of sessions that end a minute after their last use, so a tool that stalls or dies holds nothing for long. */
final class Sessions<K, V> {
    static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX = 8;

    private record Used<V>(V value, long nanos) {}

    private final Map<K, Used<V>> open = new HashMap<>();
    private final int max;
    private final LongSupplier nanos;
    private final Consumer<V> closer;

    Sessions(LongSupplier nanos, Consumer<V> closer) {
        this(MAX, nanos, closer);
    }

    Sessions(int max, LongSupplier nanos, Consumer<V> closer) {
        this.max = max;
        this.nanos = nanos;
        this.closer = closer;
    }

    /** Renews the session. */
    @Nullable
    V get(K key) {
        Used<V> used = open.computeIfPresent(key, (same, was) -> new Used<>(was.value(), nanos.getAsLong()));
        return used == null ? null : used.value();
    }

    /** Replaces the session with that key. The one that was idle longest makes way: its tool has most likely died. */
    V open(K key, Supplier<V> maker) {
        end(key);
        if (open.size() >= max) {
            end(Collections.min(
                            open.entrySet(),
                            Comparator.comparingLong(each -> each.getValue().nanos()))
                    .getKey());
        }
        V value = maker.get();
        open.put(key, new Used<>(value, nanos.getAsLong()));
        return value;
    }

    void end(K key) {
        Used<V> used = open.remove(key);
        if (used != null) {
            closer.accept(used.value());
        }
    }

    void endExpired() {
        Map.copyOf(open).forEach((key, used) -> {
            if (nanos.getAsLong() - used.nanos() >= TIMEOUT.toNanos()) {
                end(key);
            }
        });
    }

    void endAll() {
        List.copyOf(open.keySet()).forEach(this::end);
    }

    void forEach(Consumer<V> action) {
        open.values().forEach(used -> action.accept(used.value()));
    }
}
