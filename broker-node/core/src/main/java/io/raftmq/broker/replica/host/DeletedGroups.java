package io.raftmq.broker.replica.host;

import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.PersistentMap;
import io.raftmq.store.GroupId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Has the partitions led here forget deleted consumer groups: all of them when the metadata deletes a group, and each
 * once when it begins to be led here, for its leader may have been another, or nobody, when a group was deleted. A
 * group that received carries its subscription version in the partition's state, which tells whose progress that is. One
 * that only commits offsets carries none: it is forgotten by who leads when it is deleted, else its offsets stay. Owned by
 * the host's thread.
 */
final class DeletedGroups {
    private final Map<GroupId, Long> lookedInTerm = new HashMap<>();
    /** Partitions that could not do it then, with the names that were gone. */
    private final Map<GroupId, Set<String>> refused = new ConcurrentHashMap<>();

    private PersistentMap<String, ConsumerGroup> seen = PersistentMap.empty();
    private long seenFloor;

    /** Whether there may be work although no leadership has changed. */
    @SuppressWarnings("ReferenceEquality") // images share the maps that have not changed
    boolean isDue(MetadataImage image) {
        return seen != image.groups() || seenFloor != image.cluster().subscriptionFloor() || !refused.isEmpty();
    }

    /** Looks at the partitions for which something changed since the last call. */
    void attend(Collection<PartitionRuntime> partitions, MetadataImage image) {
        List<String> differing = seen.keysDifferingIn(image.groups());
        Set<String> gone = differing.stream()
                .filter(name -> !image.groups().containsKey(name))
                .collect(Collectors.toSet());
        // The floor rises for a group that was created and deleted since the last call.
        boolean changed = !gone.isEmpty()
                || image.cluster().subscriptionFloor() != seenFloor
                || differing.stream()
                        .anyMatch(name -> image.isOfDeletedGroup(
                                name, Objects.requireNonNull(seen.get(name)).firstVersion()));
        seenFloor = image.cluster().subscriptionFloor();
        seen = image.groups();
        Set<GroupId> led = new HashSet<>();
        for (PartitionRuntime partition : partitions) {
            long term = partition.status().servingTerm();
            if (term > 0) {
                led.add(partition.id());
                Long before = lookedInTerm.put(partition.id(), term);
                Set<String> again = refused.remove(partition.id());
                if (changed || again != null || before == null || before != term) {
                    forget(partition, image, again == null ? gone : both(gone, again));
                }
            }
        }
        lookedInTerm.keySet().retainAll(led);
        refused.keySet().retainAll(led);
    }

    private void forget(PartitionRuntime partition, MetadataImage image, Set<String> gone) {
        partition.whileLeading(
                leader -> leader.forgetDeletedGroups(image, gone, () -> refused.put(partition.id(), gone)));
    }

    private static Set<String> both(Set<String> some, Set<String> others) {
        Set<String> both = new HashSet<>(some);
        both.addAll(others);
        return both;
    }
}
