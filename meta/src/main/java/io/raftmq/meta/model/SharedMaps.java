package io.raftmq.meta.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Makes immutable copies of maps, and reuses a recent one that is equal. Groups that are named per process have equal subscriptions,
 * which would otherwise take most of their memory. It needs no lock: the copies are immutable, and a race costs only another copy.
 */
final class SharedMaps<V> {
    private static final int SLOTS = 256;
    private static final int MAX_ENTRIES = 16;

    private final List<SortedMap<String, V>> recent =
            new ArrayList<>(Collections.nCopies(SLOTS, Collections.emptySortedMap()));

    SortedMap<String, V> copyOf(SortedMap<String, V> map) {
        int slot = Math.floorMod(map.hashCode(), SLOTS);
        SortedMap<String, V> copy = recent.get(slot);
        if (!copy.equals(map)) {
            copy = Collections.unmodifiableSortedMap(new TreeMap<>(map));
            if (map.size() <= MAX_ENTRIES) {
                recent.set(slot, copy);
            }
        }
        return copy;
    }
}
