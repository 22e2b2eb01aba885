package io.raftmq.store.raft;

import io.raftmq.store.commitlog.api.GroupLog;

/**
 * Tells whether a committed entry has reached this node's log. The index alone does not: until a queued truncation is done, the log has
 * a former leader's entry there.
 */
record StoredEntries(GroupLog log) {
    /** Also true of an entry that is already trimmed. */
    boolean isWritten(long index, long term) {
        return log.term(index) == term || index < log.firstIndex();
    }

    /** The term is read first: once it matches, the truncation before the entry has lowered the fsynced index. */
    boolean isSynced(long index, long term) {
        return (log.term(index) == term && index <= log.syncedIndex()) || index < log.firstIndex();
    }
}
