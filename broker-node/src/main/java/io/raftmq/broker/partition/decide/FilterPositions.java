package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.client.wire.proto.ClassicFilters;
import java.util.HashMap;
import java.util.Map;

/**
 * A position and a lock for each filter of a classic group whose members read one queue side by side. They are only in the leader's
 * memory. The stored offset is the lowest position, so all filters can continue from there under a new leader.
 */
final class FilterPositions {
    private static final int MAX_ENTRIES = 1_024;

    private final Map<Long, Long> positions = new HashMap<>();
    private final Map<Long, Lock> locks = new HashMap<>();

    /** The filter of each client that began at its filter's position. Any other may have passed over wanted messages. */
    private final Map<String, Long> readers = new HashMap<>();

    private ClassicQueue stored;

    private record Lock(String holder, long renewedMs) {}

    FilterPositions(ClassicQueue stored) {
        this.stored = stored;
    }

    /** Starts all filters again from the stored offset if a reset or a tool has moved it back. */
    void follow(ClassicQueue queue, long nowMs) {
        if (queue.resets() != stored.resets()
                || queue.offset() < stored.offset()
                || positions.size() + readers.size() > MAX_ENTRIES) {
            positions.clear();
            readers.clear();
        }
        locks.values().removeIf(lock -> nowMs - lock.renewedMs() >= ClassicDecider.LOCK_MS);
        stored = queue;
    }

    long of(long filter) {
        return Math.max(stored.offset(), positions.getOrDefault(filter, stored.offset()));
    }

    boolean isReader(String client, long filter) {
        return Long.valueOf(filter).equals(readers.get(client));
    }

    void admit(String client, long filter) {
        readers.put(client, filter);
    }

    void dismiss(String client) {
        readers.remove(client);
    }

    /** Returns the offset to store. */
    long commit(ClassicFilters filters, long offset) {
        positions.put(filters.getOwn(), offset);
        long lowest = filters.getOthersList().stream().mapToLong(this::of).reduce(offset, Math::min);
        stored = stored.at(lowest);
        return lowest;
    }

    boolean isFenced(String client, long filter) {
        return locks.containsKey(filter) && !holder(filter).equals(client);
    }

    void lock(String client, long filter, long nowMs) {
        unlock(client);
        if (locks.size() < MAX_ENTRIES) {
            locks.putIfAbsent(filter, new Lock(client, nowMs));
        }
    }

    void unlock(String client) {
        locks.values().removeIf(lock -> lock.holder().equals(client));
    }

    /** The queue as the members with this filter see it. */
    ClassicQueue view(long filter, boolean mustMove) {
        return new ClassicQueue(of(filter), stored.resets(), stored.resetPending() || mustMove, holder(filter));
    }

    private String holder(long filter) {
        Lock lock = locks.get(filter);
        return lock == null ? "" : lock.holder();
    }
}
