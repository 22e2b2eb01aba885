package io.raftmq.store.raft;

import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.state.RocksGroupState;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * An installed snapshot's state is ahead of the log, and refers to entries that the leader sends afterwards. Until then the log can
 * hold a former leader's uncommitted entries at the same indexes, which must not be read in their place. Thread-safe.
 */
final class UnconfirmedEntries {
    private final RocksGroupState state;
    private final GroupLog log;
    private final Supplier<SnapshotMark> mark;
    private final LongSupplier committed;

    /** @param committed the last index that Raft has passed on to be applied */
    UnconfirmedEntries(RocksGroupState state, GroupLog log, Supplier<SnapshotMark> mark, LongSupplier committed) {
        this.state = state;
        this.log = log;
        this.mark = mark;
        this.committed = committed;
    }

    /** A log that has the state's last entry has all earlier ones right. The term is read first, since the state may advance. */
    boolean include(long index) {
        SnapshotMark now = mark.get();
        return index <= now.importedUpTo()
                && index > now.index()
                && index > committed.getAsLong()
                && log.term(now.importedUpTo()) != state.appliedTerm()
                && state.appliedIndex() <= now.importedUpTo();
    }
}
