package io.raftmq.broker.replica.host;

import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.store.GroupId;
import java.util.Collection;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The replicas that this node has started with, until each has had a leader once. Thread-safe. */
final class FirstLeaders {
    private final LongSupplier monotonicNanos;
    private final long startNanos;
    /** Null until all replicas run. */
    private volatile @Nullable Set<GroupId> awaited;

    FirstLeaders(LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
        this.startNanos = monotonicNanos.getAsLong();
    }

    /** Called by one thread, from when all replicas run that are placed here. */
    void update(Collection<PartitionRuntime> running) {
        if (Set.of().equals(awaited) || monotonicNanos.getAsLong() - startNanos > FirstCatchUp.PATIENCE.toNanos()) {
            awaited = Set.of();
            return;
        }
        awaited = running.stream()
                .filter(replica -> awaits(replica.id()) && !Availability.hasLeader(replica))
                .map(PartitionRuntime::id)
                .collect(Collectors.toSet());
    }

    boolean awaits(GroupId id) {
        Set<GroupId> now = awaited;
        return now == null || now.contains(id);
    }
}
