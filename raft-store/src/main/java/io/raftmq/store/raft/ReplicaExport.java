package io.raftmq.store.raft;

import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.StateReader;
import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.state.RocksGroupState;
import io.raftmq.store.state.RocksStateSnapshot;
import io.raftmq.store.state.StateExport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads a running replica for a backup: its state and committed entries, as a new replica gets them. Blocks. One thread at a time. */
public final class ReplicaExport implements AutoCloseable {
    private final RocksGroupState state;
    private final GroupLog log;
    private final RepairingReads reads;
    private final GroupSnapshots snapshots;
    private final TrimHolds holds;
    private @Nullable StateExport stream;

    ReplicaExport(
            RocksGroupState state, GroupLog log, RepairingReads reads, GroupSnapshots snapshots, TrimHolds holds) {
        this.state = state;
        this.log = log;
        this.reads = reads;
        this.snapshots = snapshots;
        this.holds = holds;
    }

    /** Takes a snapshot of the state, which {@link #readState} then returns. Call once. */
    public ReplicaPoint snapshot() {
        // The mark before the state, so that the state is never behind it.
        SnapshotMark mark = snapshots.mark();
        RocksStateSnapshot taken = state.snapshot();
        stream = new StateExport(taken);
        return new ReplicaPoint(mark.index() + 1, mark.term(), taken.appliedIndex(), taken.appliedTerm());
    }

    /** Up to {@code most} bytes of the snapshot stream; empty at its end; null if no snapshot is open. */
    public @Nullable ByteBuffer readState(long offset, int most) {
        return stream == null ? null : stream.read(offset, most);
    }

    /** The snapshot's rows; null if none is open. */
    public @Nullable StateReader state() {
        return stream == null ? null : stream.rows();
    }

    /** Frees the snapshot. */
    public void closeState() {
        if (stream != null) {
            stream.close();
            stream = null;
        }
    }

    /** The term of an entry that this replica has applied; 0 if it has not, or has trimmed the entry. */
    public long appliedTerm(long index) {
        return index < 1 || index > state.appliedIndex() ? 0 : log.term(index);
    }

    /**
     * Reads an entry, after repairing it if it is corrupt.
     *
     * @throws io.raftmq.store.EntryGoneException if it was trimmed
     * @throws DamagedEntryException if it could not be repaired
     */
    public LogRecord read(long index) {
        try {
            return log.read(index);
        } catch (DamagedEntryException e) {
            reads.slice(index).close();
            return log.read(index);
        }
    }

    /**
     * Passes entries to {@code sink} in order, until it returns false. A payload is valid only during that call. Throws as {@link #read}.
     */
    public void readRange(long first, long last, Predicate<LogRecord> sink) {
        new SequentialRead(log, this::read, sink).run(first, last);
    }

    /** Keeps the entries from {@code index} on for that long. A trim that has already begun is not stopped. */
    public void hold(long index, Duration time) {
        holds.hold(this, index, time);
    }

    public void releaseHold() {
        holds.release(this);
    }

    @Override
    public void close() {
        releaseHold();
        closeState();
    }
}
