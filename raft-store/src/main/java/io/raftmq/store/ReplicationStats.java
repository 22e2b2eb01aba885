package io.raftmq.store;

/**
 * The work that replication has caused on a node since its store was opened.
 *
 * @param entriesReceived Raft entries that leaders sent to this node, including repeated ones
 * @param heartbeatsReceived Raft heartbeats that leaders sent to this node, including commit notifications
 * @param logSyncs fsyncs of CommitLog segments
 */
public record ReplicationStats(long entriesReceived, long heartbeatsReceived, long logSyncs) {}
