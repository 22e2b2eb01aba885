package io.raftmq.store;

/** The changes of one or more entries, written atomically together with the applied (index, term). */
public interface StateBatch extends StateWriter, AutoCloseable {
    /** Writes the batch. The index must be above {@link GroupState#appliedIndex()}. */
    void commit(long appliedIndex, long appliedTerm);

    /**
     * Like {@link #commit}, but returns false and leaves the batch unchanged if it would block for memory or disk
     * space. The batch may reach the disk after batches that other groups commit later.
     */
    boolean commitAtOnce(long appliedIndex, long appliedTerm);

    /** Discards the batch if it was not committed. */
    @Override
    void close();
}
