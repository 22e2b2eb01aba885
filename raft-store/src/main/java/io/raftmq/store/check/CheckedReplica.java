package io.raftmq.store.check;

import io.raftmq.store.RaftGroup;
import io.raftmq.store.state.RocksStateSnapshot;
import org.jspecify.annotations.Nullable;

/** What a state check needs from a running replica. Thread-safe. */
public interface CheckedReplica extends RaftGroup {
    /** False once the replica is stopped or quarantined. */
    boolean inAction();

    /** A snapshot of the state at whatever index it has reached. The caller closes it. */
    RocksStateSnapshot stateSnapshot();

    /** Appends an entry without payload, if this replica leads. State machines never see such an entry. */
    void appendEmptyEntry();

    /** Runs {@code task} at each committed empty entry, when the state holds all earlier entries and no later one. Null: stop. */
    void atEmptyEntries(@Nullable Runnable task);

    /** Quarantines the replica, also across restarts. */
    void quarantineDiverged(String why);
}
