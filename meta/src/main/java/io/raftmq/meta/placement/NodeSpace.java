package io.raftmq.meta.placement;

import io.raftmq.store.GroupId;
import java.util.Map;
import java.util.Set;

/**
 * A node's disk space, as of its last heartbeat.
 *
 * @param roomBytes what copies may still write to it
 * @param replicaBytes the size of its replicas; small ones are left out
 * @param incomplete those of them that are still being copied
 */
public record NodeSpace(long roomBytes, Map<GroupId, Long> replicaBytes, Set<GroupId> incomplete) {
    /** Of a node that has not been heard yet or runs an older release. Nothing is refused on its account. */
    public static final NodeSpace UNKNOWN = new NodeSpace(Long.MAX_VALUE, Map.of(), Set.of());

    boolean isKnown() {
        return roomBytes != Long.MAX_VALUE;
    }

    long bytesOf(GroupId id) {
        return replicaBytes.getOrDefault(id, 0L);
    }

    boolean hasCompleteCopy(GroupId id) {
        return replicaBytes.containsKey(id) && !incomplete.contains(id);
    }
}
