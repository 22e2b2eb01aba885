package io.raftmq.store.check;

import io.raftmq.store.GroupId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * When each group that this node leads is checked next. A group's first check comes at a random time within the interval,
 * so that a restart or a failover does not start thousands at once. Not thread-safe.
 */
final class CheckSchedule {
    /** A check that was incomplete or found a mismatch is repeated after this fraction of the interval. */
    private static final int RETRIES_PER_INTERVAL = 8;

    private final long intervalMillis;
    private final SplittableRandom random;
    private final Map<GroupId, Long> dueMillis = new HashMap<>();

    CheckSchedule(long intervalMillis, SplittableRandom random) {
        this.intervalMillis = intervalMillis;
        this.random = random;
    }

    /** Those of {@code led} that are due, the most overdue first. Forgets all other groups. */
    List<GroupId> due(Set<GroupId> led, long nowMillis) {
        dueMillis.keySet().retainAll(led);
        led.forEach(group -> dueMillis.computeIfAbsent(group, first -> nowMillis + random.nextLong(intervalMillis)));
        return dueMillis.entrySet().stream()
                .filter(entry -> entry.getValue() <= nowMillis)
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
    }

    void checked(GroupId group, boolean allEqual, long nowMillis) {
        dueMillis.put(group, nowMillis + (allEqual ? intervalMillis : intervalMillis / RETRIES_PER_INTERVAL));
    }
}
