package io.raftmq.store;

/**
 * A Raft group's replicated key-value state on this node: the result of applying its entries up to {@link
 * #appliedIndex()}. It is stored in RocksDB with the write-ahead log disabled, since the Raft log serves as one. Each
 * batch includes the applied (index, term), so a restart resumes exactly where the flushed state ends.
 *
 * <p>Reads are thread-safe, but a read concurrent with a commit may see part of it. Only one thread may write at a
 * time.
 */
public interface GroupState extends StateReader {
    /** The index of the last entry whose effects are in the state; 0 if none. */
    long appliedIndex();

    /** That entry's term. */
    long appliedTerm();

    /** A new empty batch; only one may be open at a time. */
    StateBatch newBatch();

    /**
     * Returns a consistent view that later batches do not change. During a RocksDB write stall it may lack the latest
     * batches, but never a flushed one. The caller closes it.
     */
    StateSnapshot snapshot();
}
