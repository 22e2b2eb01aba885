package io.raftmq.broker.replica.host;

import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicas that stopped because of a bug or a fault of the environment. The same fault may strike every replica of a partition,
 * so they are never reported for a rebuild, which would erase one copy after the other. They keep their data and are started
 * again with exponential backoff. Thread-safe.
 */
final class FailedReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(FailedReplicas.class);
    static final Duration FIRST_DELAY = Duration.ofSeconds(5);
    static final Duration MAX_DELAY = Duration.ofMinutes(5);

    private record Failure(String why, long delayNanos, long dueNanos) {}

    private final Map<GroupId, Failure> waiting = new HashMap<>();
    /** The last failure of each replica that was started again; forgotten once it has run for {@link #MAX_DELAY}. */
    private final Map<GroupId, Failure> retried = new HashMap<>();

    synchronized void add(GroupId id, String why, long nowNanos) {
        if (waiting.containsKey(id)) {
            return;
        }
        Failure last = retried.remove(id);
        long delay = last == null ? FIRST_DELAY.toNanos() : Math.min(2 * last.delayNanos(), MAX_DELAY.toNanos());
        waiting.put(id, new Failure(why, delay, nowNanos + delay));
        LOG.error(
                "group {}: this replica failed: {}. Its data is kept, and it restarts in {} s",
                id,
                why,
                Duration.ofNanos(delay).toSeconds());
    }

    /** The replicas to start again now; they are held no longer. */
    synchronized Set<GroupId> takeDue(long nowNanos) {
        retried.values().removeIf(failure -> nowNanos - failure.dueNanos() > MAX_DELAY.toNanos());
        Set<GroupId> due = new HashSet<>();
        waiting.forEach((id, failure) -> {
            if (nowNanos - failure.dueNanos() >= 0) {
                due.add(id);
                retried.put(id, failure);
            }
        });
        waiting.keySet().removeAll(due);
        return due;
    }

    synchronized int count() {
        return waiting.size();
    }

    synchronized boolean holds(GroupId id) {
        return waiting.containsKey(id);
    }

    synchronized void forget(GroupId id) {
        waiting.remove(id);
        retried.remove(id);
    }

    synchronized Map<GroupId, String> reasons() {
        Map<GroupId, String> reasons = new HashMap<>();
        waiting.forEach(
                (id, failure) -> reasons.put(id, "failed, keeps its data and will be restarted: " + failure.why()));
        return reasons;
    }
}
