package io.raftmq.store;

/**
 * The proposer's context for one entry. Either it is returned in the {@link CommittedEntry} or {@link #failed} is
 * called, never both.
 */
public interface Proposal {
    /**
     * Called on a JRaft thread when the entry will not be delivered as committed with this proposal. Must not block.
     *
     * @param certain true if the entry was rejected before it was appended anywhere; false if the outcome is unknown,
     *     because another leader may still commit it
     */
    void failed(boolean certain, String why);
}
