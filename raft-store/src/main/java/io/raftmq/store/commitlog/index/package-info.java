/** The in-memory index from a Raft group's log indexes to positions in segments. */
@NullMarked
package io.raftmq.store.commitlog.index;

import org.jspecify.annotations.NullMarked;
