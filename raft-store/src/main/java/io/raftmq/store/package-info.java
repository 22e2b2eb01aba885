/**
 * The store's API for the rest of RaftMQ: {@link io.raftmq.store.raft.RaftStore} hosts many Raft groups on one disk log
 * and one RocksDB. It handles bytes, not messages. No JRaft or RocksDB type appears in this package's signatures.
 */
@NullMarked
package io.raftmq.store;

import org.jspecify.annotations.NullMarked;
