package io.raftmq.store.raft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.raftmq.store.state.RocksGroupState;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Detects that a follower has applied entries which the current leader does not have. Raft rules that out unless a majority lost
 * entries: a power cut with {@code flush=async}, or data directories restored from copies. The state cannot be rolled back, so the
 * replica must be rebuilt.
 */
final class DivergenceCheck {
    private final RocksGroupState state;
    private final LongSupplier importedUpTo;
    private final LongSupplier currentTerm;
    private final Consumer<String> diverged;

    /**
     * @param importedUpTo see {@link SnapshotMark#importedUpTo}
     * @param diverged told the reason when a check fails
     */
    DivergenceCheck(
            RocksGroupState state, LongSupplier importedUpTo, LongSupplier currentTerm, Consumer<String> diverged) {
        this.state = state;
        this.importedUpTo = importedUpTo;
        this.currentTerm = currentTerm;
        this.diverged = diverged;
    }

    /**
     * Whether the leader's entries can be in one log with the last applied entry; terms never decrease along a log. This needs no
     * local entry, so it also works where the log was trimmed past the point of divergence.
     */
    boolean accepts(AppendEntriesRequest request) {
        long before = request.getPrevLogIndex();
        int count = request.getEntriesCount();
        return accepts(request, before, request.getPrevLogTerm())
                && (count == 0
                        || accepts(
                                request,
                                before + count,
                                request.getEntries(count - 1).getTerm()));
    }

    private boolean accepts(AppendEntriesRequest request, long index, long term) {
        // The applied index and term only grow, and each condition reads them in the order in which that cannot make it
        // true.
        boolean contradicts = (index <= state.appliedIndex() && term > state.appliedTerm())
                || (term < state.appliedTerm() && index >= state.appliedIndex());
        if (!contradicts || request.getTerm() < currentTerm.getAsLong()) {
            return true; // a deposed leader may have any log
        }
        diverged.accept("the state has applied entry " + state.appliedIndex() + " of term " + state.appliedTerm()
                + ", but the leader's entry " + index + " has term " + term + ": the replica diverged");
        return false;
    }

    /**
     * Whether the current leader may overwrite the log from {@code index} on.
     *
     * @param delivered the last index that Raft has passed on to be applied
     */
    boolean mayOverwrite(long index, long delivered) {
        long stored = state.appliedIndex();
        // A state installed from a snapshot is ahead of the log, whose uncommitted entries had no part in it.
        long applied = Math.max(delivered, stored > importedUpTo.getAsLong() ? stored : 0);
        if (index > applied) {
            return true;
        }
        diverged.accept("the state has applied entries up to " + applied + ", but the leader has a different entry "
                + index + ": the replica diverged");
        return false;
    }
}
