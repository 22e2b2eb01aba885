package io.raftmq.store;

/** The changes of one or more entries, written all or not at all together with the applied (index, term). */
public interface StateBatch extends StateWriter, AutoCloseable {
    /** Writes the batch. The index must be above {@link GroupState#appliedIndex()}. */
    void commit(long appliedIndex, long appliedTerm);

    /**
     * As {@link #commit}, unless that would wait, for memory or for room on the disk: then false, and the batch is as it was. And it
     * may reach the disk later than what other groups commit behind it.
     */
    boolean commitAtOnce(long appliedIndex, long appliedTerm);

    /** Drops a batch that was not committed. */
    @Override
    void close();
}
