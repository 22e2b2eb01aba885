/** The stored bytes of a partition: Raft entries, their records, and RocksDB keys and values. */
@NullMarked
package io.raftmq.broker.partition.format;

import org.jspecify.annotations.NullMarked;
