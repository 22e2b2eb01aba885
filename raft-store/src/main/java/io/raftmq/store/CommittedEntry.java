package io.raftmq.store;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One committed entry of a Raft group, on this replica.
 *
 * @param index its Raft index
 * @param term its Raft term
 * @param payload its bytes; a read-only heap buffer that is never recycled, so the receiver may keep it
 * @param proposal on the leader that proposed the entry, the object passed to {@link RaftGroup#propose}; otherwise null
 */
public record CommittedEntry(
        long index, long term, ByteBuffer payload, @Nullable Proposal proposal) {}
