/**
 * Seeded histories of real Raft groups on five stores in one process, checked against named {@link
 * io.raftmq.store.raft.sim.Invariant invariants}.  See docs/internals/testing-replication.md.
 */
@NullMarked
package io.raftmq.store.raft.sim;

import org.jspecify.annotations.NullMarked;
