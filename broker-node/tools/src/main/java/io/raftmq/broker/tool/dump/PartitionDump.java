package io.raftmq.broker.tool.dump;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.partition.LoggedBatch;
import io.raftmq.broker.partition.model.time.Timeline;
import io.raftmq.client.wire.RecordBatch;
import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.OfflineLog;

/** Dumps one partition: replays the log behind its state, prints the result, and salvages what could not be replayed. */
final class PartitionDump {
    private final GroupId id;
    private final Lines lines;
    private final OfflineLog log;
    private final Selection selection;
    private final Output output;
    private Timeline timeline = Timeline.NONE;
    private final StoredPartition stored;

    PartitionDump(StoredPartition stored, Lines lines, OfflineLog log, Selection selection, Output output) {
        this.stored = stored;
        this.id = lines.id();
        this.lines = lines;
        this.log = log;
        this.selection = selection;
        this.output = output;
    }

    void run() {
        long unreplayed = Math.max(stored.appliedIndex(), 0) + 1;
        try {
            StatePrinter printer = new StatePrinter(
                    stored.machine(),
                    stored.appliedIndex(),
                    lines,
                    new Batches(index -> log.read(id, index)),
                    selection,
                    output);
            unreplayed = stored.replay();
            timeline = stored.machine().timeline();
            printer.print();
        } catch (RuntimeException e) {
            stored.gap("its state is inconsistent, and was not printed completely", e);
        }
        if (unreplayed <= log.bounds(id).last()) {
            salvage(unreplayed);
        }
    }

    private void salvage(long from) {
        OfflineLog.Bounds bounds = log.bounds(id);
        if (stored.isTorn(from)) {
            output.note(lines + ": entry " + from + " is incomplete, as after a crash during the last write");
        } else {
            output.gap(
                    lines + ": the log cannot be replayed from entry " + from
                            + " on; later messages are salvaged without offsets, and later group progress and dead letters are unknown");
        }
        Batches batches = new Batches(index -> log.read(id, index));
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
                            && selection.includesTime(timeline.toClock(logged.timeMs()))
                            && logged.stored().test(slot)) {
                        ObjectNode line = lines.salvaged(
                                type,
                                timeline.toClock(logged.timeMs()),
                                batch.messages().get(slot));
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
            stored.gap("entry " + entry.index() + " is malformed", e);
        }
    }
}
