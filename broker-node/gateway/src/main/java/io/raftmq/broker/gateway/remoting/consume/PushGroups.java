package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The groups that have push consumers, or whose last members were such until a moment ago. A consumer whose connections were reset
 * is no member until its next heartbeat, but keeps committing, and its commits may be out of date. Thread-safe.
 */
final class PushGroups {
    /** Two heartbeat intervals. */
    static final long REMEMBER_NANOS = TimeUnit.SECONDS.toNanos(60);

    static final int MAX_EMPTIED = 10_000;

    private final LongSupplier clock;
    private final Set<String> present = new HashSet<>();
    /** When each lost its last member, oldest first. */
    private final Map<String, Long> emptied = new LinkedHashMap<>();

    PushGroups(LongSupplier clock) {
        this.clock = clock;
    }

    synchronized void changed(String group, List<Member> members) {
        boolean wasPush = present.remove(group);
        if (!members.isEmpty()) {
            emptied.remove(group);
            if (members.stream().anyMatch(GroupAccess::isPush)) {
                present.add(group);
            }
        } else if (wasPush) {
            emptied.put(group, clock.getAsLong());
            if (emptied.size() > MAX_EMPTIED) {
                emptied.remove(emptied.keySet().iterator().next());
            }
        }
    }

    synchronized boolean contains(String group) {
        Long since = emptied.get(group);
        return present.contains(group) || (since != null && clock.getAsLong() - since < REMEMBER_NANOS);
    }
}
