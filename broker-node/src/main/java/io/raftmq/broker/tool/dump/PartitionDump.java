package io.raftmq.broker.tool.dump;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.partition.LoggedBatch;
import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.client.wire.RecordBatch;
import io.raftmq.store.GroupId;
import io.raftmq.store.StateWriter;
import io.raftmq.store.commitlog.OfflineLog;
import io.raftmq.store.state.OfflineState;
import io.raftmq.store.state.ScratchTables;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Dumps one partition: loads its state, replays the log behind it, prints the result, and salvages what could not be replayed. */
final class PartitionDump {
    private final GroupId id;
    private final Lines lines;
    private final OfflineLog log;
    private final Selection selection;
    private final Output output;
    private final PartitionMachine machine = new PartitionMachine(PartitionLimits.DEFAULT);

    PartitionDump(Lines lines, OfflineLog log, Selection selection, Output output) {
        this.id = lines.id();
        this.lines = lines;
        this.log = log;
        this.selection = selection;
        this.output = output;
    }

    void run(@Nullable OfflineState state, ScratchTables scratch) {
        try (ScratchTables.Table copy = scratch.newTable();
                ScratchTables.Table empty = scratch.newTable()) {
            long applied = state == null ? -1 : load(state, copy);
            ScratchTables.Table table = applied < 0 ? empty : copy;
            if (applied < 0) {
                machine.load(empty.reader());
            } else if (log.bounds(id).last() < applied) {
                output.gap(lines + ": the log ends at entry " + log.bounds(id).last()
                        + ", but the state has applied entry " + applied);
            }
            long unreplayed = Math.max(applied, 0) + 1;
            try {
                StatePrinter printer =
                        new StatePrinter(machine, applied, lines, new Batches(log, id), selection, output);
                unreplayed = replay(unreplayed, table);
                printer.print();
            } catch (RuntimeException e) {
                gap("its state is inconsistent, and was not printed completely", e);
            }
            if (unreplayed <= log.bounds(id).last()) {
                salvage(unreplayed);
            }
        }
    }

    /** Returns the applied index, or -1 if the state cannot be read. */
    private long load(OfflineState state, ScratchTables.Table copy) {
        try {
            state.copy(id, copy);
            machine.load(copy.reader());
            return state.appliedIndex(id);
        } catch (RuntimeException e) {
            gap("its state cannot be read, so it is rebuilt from the log", e);
            return -1;
        }
    }

    /** Returns the first index that was not replayed. */
    private long replay(long from, ScratchTables.Table table) {
        long last = log.bounds(id).last();
        for (long index = from; index <= last; index++) {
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

    private void salvage(long from) {
        OfflineLog.Bounds bounds = log.bounds(id);
        if (from >= bounds.first() && log.mayBeTorn(id, from) && !isIntact(log.read(id, from))) {
            output.note(lines + ": entry " + from + " is incomplete, as after a crash during the last write");
        } else {
            output.gap(
                    lines + ": the log cannot be replayed from entry " + from
                            + " on; later messages are salvaged without offsets, and later group progress and dead letters are unknown");
        }
        Batches batches = new Batches(log, id);
        try (GapRuns missing = new GapRuns(output, lines + ": log entries")) {
            for (long index = Math.max(from, bounds.first()); index <= bounds.last(); index++) {
                OfflineLog.Entry entry = log.read(id, index);
                if (entry == null || !entry.intact()) {
                    long end = Math.min(log.firstFound(id, index + 1) - 1, bounds.last());
                    if (!log.mayBeTorn(id, index)) {
                        missing.add(index, end);
                    }
                    index = end;
                } else if (entry.isData()) {
                    salvage(entry, batches);
                }
            }
        }
    }

    private static boolean isIntact(OfflineLog.@Nullable Entry entry) {
        return entry != null && entry.intact();
    }

    private void salvage(OfflineLog.Entry entry, Batches batches) {
        try {
            for (LoggedBatch logged : LoggedBatch.in(entry.payload())) {
                RecordBatch batch = batches.read(entry.index(), logged.position(), logged.length());
                if (batch == null) {
                    output.gap(lines + ": entry " + entry.index() + " has a corrupt batch");
                    continue;
                }
                LineType type = switch (batch.header().kind()) {
                    case TIMED -> LineType.TIMER;
                    case HALF -> LineType.TRANSACTION;
                    default -> LineType.MESSAGE;
                };
                for (int slot = 0; slot < batch.messages().size(); slot++) {
                    if (selection.includes(type)
                            && selection.includesTime(logged.timeMs())
                            && logged.stored().test(slot)) {
                        ObjectNode line = lines.salvaged(
                                type, logged.timeMs(), batch.messages().get(slot));
                        if (type == LineType.TIMER) {
                            line.put(
                                    "deliverAt",
                                    Lines.time(batch.messages().get(slot).deliverAtMs()));
                        }
                        output.print(line.put("raftIndex", entry.index()));
                    }
                }
            }
        } catch (RuntimeException e) {
            gap("entry " + entry.index() + " is malformed", e);
        }
    }

    /** A failure of the output or of the temporary directory is no gap: it ends the dump. */
    private void gap(String what, RuntimeException cause) {
        if (cause instanceof UncheckedIOException) {
            throw cause;
        }
        output.gap(lines + ": " + what + ": " + cause.getMessage());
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
