package io.raftmq.broker.replica.runtime;

import io.raftmq.broker.filter.Selection;
import io.raftmq.broker.partition.decide.PartitionLeader;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the filters of this partition's shared groups say of messages still to come. Nothing of it is replicated: a new
 * leader looks again. One leadership long; owned by the partition's loop.
 */
public final class GroupScreens {
    private static final int KEPT = 1_000;

    private final Map<String, FilterScreens> byGroup = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, FilterScreens> eldest) {
            return size() > KEPT;
        }
    };

    /** Those of a group at a subscription version, prepared for one receive; null if the group has not begun here. */
    public @Nullable FilterScreens of(String group, Selection selection, long version, PartitionLeader leader) {
        long from = leader.siftFrom(group);
        if (from < 0) {
            return null;
        }
        FilterScreens known = byGroup.computeIfAbsent(group, name -> new FilterScreens());
        known.prepare(selection, version, from, leader.prioritiesEnd());
        return known;
    }
}
