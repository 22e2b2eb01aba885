/**
 * Compares the replicas of a group by a hash of their state at the same applied index, and quarantines a replica that
 * differs from a majority. The leader coordinates; nothing here knows JRaft or RocksDB.
 */
@NullMarked
package io.raftmq.store.check;

import org.jspecify.annotations.NullMarked;
