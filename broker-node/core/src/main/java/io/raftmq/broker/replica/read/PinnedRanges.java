package io.raftmq.broker.replica.read;

import io.raftmq.broker.replica.archive.CachedRange;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Cached ranges of one partition, each with a pin that this set owns. Not thread-safe. */
final class PinnedRanges {
    private final NavigableMap<Long, CachedRange> byLastIndex = new TreeMap<>();

    @Nullable
    CachedRange find(long index) {
        Map.Entry<Long, CachedRange> next = byLastIndex.ceilingEntry(index);
        return next != null && next.getValue().firstIndex() <= index ? next.getValue() : null;
    }

    void add(CachedRange pinned) {
        CachedRange replaced = byLastIndex.put(pinned.lastIndex(), pinned);
        if (replaced != null) {
            replaced.unpin();
        }
    }

    boolean isEmpty() {
        return byLastIndex.isEmpty();
    }

    void release() {
        byLastIndex.values().forEach(CachedRange::unpin);
        byLastIndex.clear();
    }
}
