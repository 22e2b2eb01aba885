package io.raftmq.broker.replica.host;

import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The leadership transfers that were begun together. The next round waits until the metadata shows their new leaders, so that
 * thousands of transfers proceed at the pace of the elections. One that failed is not retried for minutes. Used by one thread.
 */
final class TransferRound {
    static final int SIZE = 10;
    static final Duration LONGEST = Duration.ofSeconds(2);

    private final Set<GroupId> begun = new HashSet<>();
    private long sinceNanos;

    /**
     * Begins a new round if the last one is over.
     *
     * @param due the partitions whose transfer the metadata still calls for
     */
    boolean tryBegin(Stream<GroupId> due, long nowNanos) {
        if (nowNanos - sinceNanos < LONGEST.toNanos() && due.anyMatch(begun::contains)) {
            return false;
        }
        begun.clear();
        sinceNanos = nowNanos;
        return true;
    }

    void add(GroupId id) {
        begun.add(id);
    }

    boolean isFull() {
        return begun.size() == SIZE;
    }
}
