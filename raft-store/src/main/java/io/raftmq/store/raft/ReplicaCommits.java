package io.raftmq.store.raft;

import io.raftmq.store.transport.CommitProgress;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/** A replica's progress, for commit notices. Thread-safe. */
final class ReplicaCommits implements CommitProgress {
    private final LongSupplier committedIndex;
    private final StoredEntries stored;
    private final LongPredicate leadsInTerm;
    private final boolean toleratesDelay;
    private volatile long urgentIndex;

    /** @param leadsInTerm must be false before this replica takes a commit index from a later leader */
    ReplicaCommits(
            LongSupplier committedIndex, StoredEntries stored, LongPredicate leadsInTerm, boolean toleratesDelay) {
        this.committedIndex = committedIndex;
        this.stored = stored;
        this.leadsInTerm = leadsInTerm;
        this.toleratesDelay = toleratesDelay;
    }

    /** The notices for the entries stored so far are not to be delayed. */
    void hurry() {
        urgentIndex = stored.log().lastIndex();
    }

    @Override
    public boolean hasCommitted(long term, long index) {
        // In this order: otherwise a later leader could have committed another entry at the index in between.
        return committedIndex.getAsLong() >= index && leadsInTerm.test(term);
    }

    @Override
    public boolean mayBeLate(long index) {
        return toleratesDelay && index > urgentIndex;
    }

    @Override
    public boolean hasStored(long term, long index) {
        return stored.isWritten(index, term);
    }
}
