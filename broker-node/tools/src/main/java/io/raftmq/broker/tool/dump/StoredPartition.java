package io.raftmq.broker.tool.dump;

import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.store.GroupId;
import io.raftmq.store.StateWriter;
import io.raftmq.store.commitlog.OfflineLog;
import io.raftmq.store.state.OfflineState;
import io.raftmq.store.state.ScratchTables;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A stopped node's replica, loaded into temporary tables, where the rest of its log can be replayed. */
public final class StoredPartition implements AutoCloseable {
    private final GroupId id;
    private final OfflineLog log;
    private final Consumer<String> gaps;
    private final PartitionMachine machine = new PartitionMachine(PartitionLimits.DEFAULT);
    private final long applied;
    private ScratchTables.Table table;

    /** @param gaps is told what cannot be read */
    public StoredPartition(
            GroupId id, @Nullable OfflineState state, OfflineLog log, ScratchTables scratch, Consumer<String> gaps) {
        this.id = id;
        this.log = log;
        this.gaps = gaps;
        table = scratch.newTable();
        applied = state == null ? -1 : load(state);
        if (applied < 0) {
            table.close();
            table = scratch.newTable();
            machine.load(table.reader());
        } else if (log.bounds(id).last() < applied) {
            gaps.accept(
                    "the log ends at entry " + log.bounds(id).last() + ", but the state has applied entry " + applied);
        }
    }

    public PartitionMachine machine() {
        return machine;
    }

    /** Of the saved state; -1 if that cannot be read. */
    long appliedIndex() {
        return applied;
    }

    private long load(OfflineState state) {
        try {
            state.copy(id, table);
            machine.load(table.reader());
            return state.appliedIndex(id);
        } catch (RuntimeException e) {
            gap("its state cannot be read, so it is rebuilt from the log", e);
            return -1;
        }
    }

    /** Returns the first index that was not replayed. */
    public long replay() {
        long last = log.bounds(id).last();
        for (long index = Math.max(applied, 0) + 1; index <= last; index++) {
            OfflineLog.Entry entry = log.read(id, index);
            if (entry == null || !entry.intact()) {
                return index;
            }
            if (entry.isData()) {
                DeferredWrites writes = new DeferredWrites(table);
                try {
                    machine.replay(index, entry.term(), entry.payload(), writes);
                } catch (RuntimeException e) {
                    gap("entry " + index + " cannot be replayed", e);
                    machine.load(table.reader());
                    return index;
                }
                writes.pending.forEach(Runnable::run);
                machine.tellSettled();
            }
        }
        return last + 1;
    }

    /** Whether the entry is incomplete, as after a crash during the last write. This node has not acknowledged it. */
    public boolean isTorn(long index) {
        OfflineLog.Entry entry = log.read(id, index);
        return index >= log.bounds(id).first() && log.mayBeTorn(id, index) && (entry == null || !entry.intact());
    }

    /** A failure of the output or of the temporary directory is no gap: it ends the command. */
    void gap(String what, RuntimeException cause) {
        if (cause instanceof UncheckedIOException) {
            throw cause;
        }
        gaps.accept(what + ": " + cause.getMessage());
    }

    @Override
    public void close() {
        table.close();
    }

    /** The state machine expects not to see an entry's writes before the entry is done. */
    private static final class DeferredWrites implements StateWriter {
        final List<Runnable> pending = new ArrayList<>();
        private final StateWriter target;

        DeferredWrites(StateWriter target) {
            this.target = target;
        }

        @Override
        public void put(byte[] key, byte[] value) {
            pending.add(() -> target.put(key, value));
        }

        @Override
        public void delete(byte[] key) {
            pending.add(() -> target.delete(key));
        }

        @Override
        public void deleteRange(byte[] from, byte[] to) {
            pending.add(() -> target.deleteRange(from, to));
        }
    }
}
