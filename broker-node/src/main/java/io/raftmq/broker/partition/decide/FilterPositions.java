package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.client.wire.proto.ClassicFilters;
import java.util.HashMap;
import java.util.Map;

/**
 * A position for each filter of a classic group whose members read one queue side by side. They are only in the leader's
 * memory. The stored offset is the lowest position, so all filters can continue from there under a new leader.
 */
final class FilterPositions {
    private static final int MAX_ENTRIES = 1_024;

    private final Map<Long, Long> positions = new HashMap<>();

    /** The filter of each client that began at its filter's position. Any other may have passed over wanted messages. */
    private final Map<String, Long> readers = new HashMap<>();

    private ClassicQueue stored;

    /** The client that last committed, if the split was over by then. */
    private String soleReader = "";

    FilterPositions(ClassicQueue stored) {
        this.stored = stored;
    }

    /** Starts all filters again from the stored offset if a reset or a tool has moved it back. */
    void follow(ClassicQueue queue) {
        if (queue.resets() != stored.resets()
                || queue.offset() < stored.offset()
                || positions.size() + readers.size() > MAX_ENTRIES) {
            positions.clear();
            readers.clear();
        }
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
        if (soleReader.equals(client)) {
            soleReader = ""; // it begins another split
        }
    }

    void dismiss(String client) {
        readers.remove(client);
    }

    /** Moves the filter over messages of which it matches none, if it has finished all before them. */
    void passUnmatched(long filter, long from, long to) {
        if (from <= of(filter) && of(filter) < to) {
            positions.put(filter, to);
        }
    }

    /** Returns the offset to store. */
    long commit(String client, ClassicFilters filters, long offset) {
        soleReader = filters.getSplit() || filters.getOthersCount() > 0 ? "" : client;
        positions.put(filters.getOwn(), offset);
        long lowest = filters.getOthersList().stream().mapToLong(this::of).reduce(offset, Math::min);
        stored = stored.at(lowest);
        return lowest;
    }

    /** Whether the client has passed over nothing that the group still wants. */
    boolean isSoleReader(String client) {
        return soleReader.equals(client) && readers.containsKey(client);
    }

    /** The queue as the members with this filter see it. */
    ClassicQueue view(ClassicQueue queue, ClassicFilters filters, boolean mustMove) {
        return new ClassicQueue(
                of(filters.getOwn()),
                queue.resets(),
                queue.resetPending() || mustMove,
                QueueLocks.holder(queue, QueueLocks.filterOf(filters)),
                queue.marks());
    }
}
