package io.raftmq.store.raft.sim;

import io.raftmq.store.EntryGoneException;
import io.raftmq.store.LeaderStatus;
import io.raftmq.store.LogSlice;
import io.raftmq.store.RaftGroup;
import io.raftmq.store.raft.ReplicaView;
import io.raftmq.store.raft.sim.Coverage.Event;
import io.raftmq.store.raft.sim.Witness.Claim;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Reads from one replica as a broker does, and checks what it gets. */
final class Reads {
    private final Replica replica;

    Reads(Replica replica) {
        this.replica = replica;
    }

    /** A leader's read barrier. */
    void barrier() {
        behind(replica.raft()::readBarrier, true);
    }

    /** The barrier of any replica. */
    void catchUp() {
        behind(replica.raft()::catchUp, false);
    }

    private void behind(Supplier<CompletableFuture<Void>> barrier, boolean asLeader) {
        Group group = replica.group;
        if (!group.isWatched()) {
            return;
        }
        Claim claim = group.witness.claim();
        long applied = group.ledger.lastIndex();
        long term = replica.leaderTerm;
        ReplicaView before = group.check(replica.node);
        boolean led = before != null && before.leads() && before.term() >= claim.leaderTerm();
        long termBefore = before == null ? 0 : before.term();
        var unused = replica.boot.call(barrier).thenRun(() -> {
            ReplicaView view = replica.runs() ? group.check(replica.node) : null;
            if (view == null) {
                return;
            }
            group.cluster.coverage.count(Event.BARRIER);
            if (replica.applied() < applied || view.deliveredIndex() < claim.committed()) {
                group.report(
                        Invariant.BARRIER, "a barrier for " + claim + " and entry " + applied + " succeeds on " + view);
            }
            if (asLeader && (term < claim.leaderTerm() || replica.leaderTerm != term)) {
                group.report(
                        Invariant.BARRIER, "the barrier of term " + term + " for " + claim + " succeeds on " + view);
            }
            if (asLeader || (led && view.leads() && view.term() == termBefore)) {
                group.witness.confirms(replica.node, claim);
            }
        });
    }

    /** A leader whose process has been paused since the claim serves only after a quorum has confirmed it. */
    void afterPause(Claim claim, long term) {
        if (replica.runs()
                && replica.leaderTerm == term
                && replica.raft().leaderStatus(() -> afterPause(claim, term)) == LeaderStatus.CONFIRMED) {
            replica.group.cluster.coverage.count(Event.TERM_CONFIRMED);
            replica.group.witness.confirms(replica.node, claim);
        }
    }

    /** Reads an entry that the state refers to, in each way. It may be missing only if it is trimmed, or still to be copied. */
    void entry(Ledger.Entry entry) {
        RaftGroup raft = replica.raft();
        boolean complete = raft.isComplete();
        raft.recent(entry.index()).ifPresent(payload -> check(entry, payload));
        raft.readTogether(new long[] {entry.index()}, (payload, position) -> check(entry, payload));
        try (LogSlice slice = raft.slice(entry.index())) {
            check(entry, bytes(slice));
        } catch (EntryGoneException gone) {
            if (replica.runs() && (complete || replica.leaderTerm > 0) && entry.index() >= raft.firstIndex()) {
                replica.group.report(Invariant.RETENTION, replica.node + " lacks " + entry + ": " + gone.getMessage());
            }
        }
    }

    /** Reads the last entries that the state refers to. */
    void lastEntries(int count) {
        long applied = replica.applied();
        replica.group
                .ledger
                .from(Math.max(replica.raft().firstIndex(), applied - count))
                .headMap(applied, true)
                .values()
                .forEach(this::entry);
    }

    private void check(Ledger.Entry entry, ByteBuffer payload) {
        if (replica.counts() && Replica.checksum(payload) != entry.checksum()) {
            replica.group.report(Invariant.COMMITTED_ENTRY, replica.node + " has other bytes for " + entry);
        }
    }

    static ByteBuffer bytes(LogSlice slice) {
        ByteBuffer bytes = ByteBuffer.allocate(slice.length());
        try {
            while (bytes.hasRemaining() && slice.channel().read(bytes, slice.position() + bytes.position()) > 0) {
                // Reads on.
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.flip();
    }
}
