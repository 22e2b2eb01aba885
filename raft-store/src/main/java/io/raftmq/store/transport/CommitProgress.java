package io.raftmq.store.transport;

/** What a replica must know to send and receive commit notices. No method blocks. */
public interface CommitProgress {
    /** Whether this replica leads in {@code term}, and has committed the entry at {@code index} in that term. */
    boolean hasCommitted(long term, long index);

    /** Whether a busy node may delay the notice for this entry. */
    boolean mayBeLate(long index);

    /** Whether this replica's log has stored the entry of {@code term} at {@code index}. */
    boolean hasStored(long term, long index);
}
