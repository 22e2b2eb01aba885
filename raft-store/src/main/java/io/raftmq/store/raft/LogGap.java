package io.raftmq.store.raft;

import io.raftmq.store.commitlog.api.GroupLog;

/**
 * Consecutive entries that a replica cannot read. Its state has applied all of them or none.
 *
 * @param minTerm none has a lower term
 * @param maxTerm none has a higher term
 * @param anchor an index from {@code last} on whose entry is known to have {@code maxTerm}
 */
public record LogGap(long first, long last, long minTerm, long maxTerm, long anchor) {
    /** Whether another replica's entry at {@code index} is the one that is missing here. */
    boolean isFilledBy(GroupLog other, long otherApplied, long index) {
        long term = other.term(index);
        return term > 0
                && term >= minTerm
                && term <= maxTerm
                && (minTerm == maxTerm || other.term(anchor) == maxTerm || index <= otherApplied);
    }
}
