package io.raftmq.broker.replica.archive;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The ranges on disk, or those in memory, within a byte limit. The least recently used are evicted first. Not thread-safe. */
final class CacheSpace {
    /** Limits the number of files, and the heap that describes them. */
    private static final int MAX_RANGES = 16_384;

    private final Map<RangeKey, CachedRange> ranges = new LinkedHashMap<>(16, 0.75f, true);
    private final long limit;
    private final IntUnaryOperator cost;
    private final Consumer<CachedRange> evicted;

    /** Includes loads in flight. */
    private long used;

    private long pinned;

    /** @param cost the space that a range of so many bytes takes */
    CacheSpace(long limit, IntUnaryOperator cost, Consumer<CachedRange> evicted) {
        this.cost = cost;
        this.limit = limit;
        this.evicted = evicted;
    }

    @Nullable
    CachedRange get(RangeKey key) {
        return ranges.get(key);
    }

    /** Makes space for a load. A range above the limit is admitted when it is the only one. */
    boolean reserve(int bytes, Predicate<CachedRange> evictable) {
        Iterator<CachedRange> oldestFirst = ranges.values().iterator();
        while (used > 0 && (used + cost.applyAsInt(bytes) > limit || ranges.size() >= MAX_RANGES)) {
            if (!oldestFirst.hasNext()) {
                return false;
            }
            CachedRange range = oldestFirst.next();
            if (range.pins == 0 && evictable.test(range)) {
                oldestFirst.remove();
                free(range);
            }
        }
        used += cost.applyAsInt(bytes);
        return true;
    }

    void cancel(int reservedBytes) {
        used -= cost.applyAsInt(reservedBytes);
    }

    /** Its space was reserved. */
    void add(CachedRange range) {
        ranges.put(range.key(), range);
    }

    void pin(CachedRange range) {
        if (range.pins++ == 0) {
            pinned += cost.applyAsInt(range.range.cachedBytes());
        }
    }

    void unpin(CachedRange range) {
        if (--range.pins == 0) {
            pinned -= cost.applyAsInt(range.range.cachedBytes());
            if (ranges.get(range.key()) != range) {
                free(range);
            }
        }
    }

    void forEach(Consumer<CachedRange> action) {
        ranges.values().forEach(action);
    }

    boolean isMostlyPinned() {
        return pinned > limit / 2;
    }

    /** A pinned range keeps its space until it is unpinned. */
    void removeIf(Predicate<CachedRange> test) {
        for (CachedRange range : ranges.values().stream().filter(test).toList()) {
            ranges.remove(range.key());
            if (range.pins == 0) {
                free(range);
            }
        }
    }

    private void free(CachedRange range) {
        used -= cost.applyAsInt(range.range.cachedBytes());
        evicted.accept(range);
    }
}
