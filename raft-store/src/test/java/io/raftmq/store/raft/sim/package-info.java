/**
 * Seeded histories of real Raft groups on five stores in one process, checked against named {@link
 * io.raftmq.store.raft.sim.Invariant invariants}. The seed fixes the choice of faults and steps; thread timing is real.
 */
@NullMarked
package io.raftmq.store.raft.sim;

import org.jspecify.annotations.NullMarked;
