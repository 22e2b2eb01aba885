package io.raftmq.store;

/**
 * Statistics of a node's store; counters start when it is opened.
 *
 * @param groups Raft groups running on this node
 * @param leading of these, groups that this node leads
 * @param quarantined groups that were started and are offline
 * @param logBytes bytes of the CommitLog on disk
 * @param logBytesLive of these, bytes of retained entries; the rest is garbage or preallocated
 * @param logBytesSpare bytes of segment files kept for reuse; they count as free
 * @param logBytesLeft bytes still available for ordinary entries; sends should be refused well before it reaches 0
 * @param stateBytes bytes of RocksDB's files on disk
 * @param stateFlushes the number of state flushes
 * @param replayedEntries committed entries delivered to state machines again after a restart
 * @param refusedProposals proposals rejected before being appended: too large, too many in flight, or not the leader
 */
public record StoreStats(
        int groups,
        int leading,
        int quarantined,
        long logBytes,
        long logBytesLive,
        long logBytesSpare,
        long logBytesLeft,
        long stateBytes,
        long stateFlushes,
        long replayedEntries,
        long refusedProposals) {}
