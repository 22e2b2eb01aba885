package io.raftmq.broker.metrics;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** The keys of the archived objects that were last found missing or corrupt. Thread-safe. */
public final class DamagedObjects {
    private static final int MAX_KEYS = 100;

    /** This node may never read the object again, and so not notice its repair or expiry. */
    private static final long KEPT_NANOS = TimeUnit.DAYS.toNanos(1);

    private record Damage(long firstIndex, long lastIndex, long nanos, String contents) {}

    private final Map<String, Damage> byKey = new LinkedHashMap<>();
    private final LongSupplier nanos;

    DamagedObjects(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** The damage is somewhere between these Raft indexes. */
    public synchronized void add(String key, long firstIndex, long lastIndex) {
        Damage known = byKey.remove(key);
        byKey.put(key, new Damage(firstIndex, lastIndex, nanos.getAsLong(), known == null ? "" : known.contents()));
        if (byKey.size() > MAX_KEYS) {
            byKey.remove(byKey.keySet().iterator().next());
        }
    }

    /** Forgets the object's damage if it was within these Raft indexes. */
    public synchronized void readIntact(String key, long firstIndex, long lastIndex) {
        Damage damage = byKey.get(key);
        if (damage != null && firstIndex <= damage.firstIndex() && damage.lastIndex() <= lastIndex) {
            byKey.remove(key);
        }
    }

    /** Those of the last day, oldest first. */
    public synchronized List<String> recent() {
        long now = nanos.getAsLong();
        byKey.values().removeIf(found -> now - found.nanos() >= KEPT_NANOS);
        return List.copyOf(byKey.keySet());
    }

    /** Notes which messages a known damage affects. Returns false if it had a note already. */
    public synchronized boolean describe(String key, String contents) {
        Damage known = byKey.get(key);
        if (known == null) {
            return false;
        }
        byKey.put(key, new Damage(known.firstIndex(), known.lastIndex(), known.nanos(), contents));
        return known.contents().isEmpty();
    }

    /** As {@link #recent}, each with its messages. */
    public synchronized List<String> described() {
        return recent().stream()
                .map(key -> {
                    String contents = Objects.requireNonNull(byKey.get(key)).contents();
                    return contents.isEmpty() ? key : key + " (" + contents + ")";
                })
                .toList();
    }

    public synchronized void forget(Predicate<String> keys) {
        byKey.keySet().removeIf(keys);
    }
}
