package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.TierRecord;
import io.raftmq.broker.partition.format.layout.TierLayout;
import io.raftmq.broker.partition.model.tier.ArchiveTotals;
import io.raftmq.broker.partition.model.tier.ChunkRow;
import java.util.ArrayList;
import java.util.List;

/** What each {@link TierRecord} does to a partition's state. */
final class TierReplay {
    private TierReplay() {}

    static void apply(TierRecord record, PartitionState state, long timeMs) {
        ArchiveTotals totals = state.head.archive();
        switch (record) {
            case TierRecord.Archived r -> {
                if (r.previousTo() == totals.archivedTo() && r.chunk().firstIndex() > totals.archivedTo()) {
                    ChunkRow row =
                            new ChunkRow(r.chunk(), r.lost(), totals.added().bytes(), 0, null);
                    put(row, state);
                    state.head.archive(totals.withAdded(row, r.endOffset(), r.queuedBytes()));
                }
            }
            case TierRecord.KeepLocalFrom r -> {
                if (r.from().index() > totals.local().index()
                        && r.from().index() <= totals.unarchived().index()) {
                    state.head.archive(totals.withLocal(r.from()));
                }
            }
            case TierRecord.DropChunks r -> drop(r, state, timeMs);
            case TierRecord.ReplaceChunk r -> {
                for (ChunkRow row : rows(r.chunk().firstIndex() - 1, r.chunk().lastIndex(), state)) {
                    if (row.isLive() && row.chunk().entries().equals(r.chunk().entries())) {
                        put(row.replacedBy(r.chunk(), r.lost()), state);
                    }
                }
            }
        }
    }

    private static void drop(TierRecord.DropChunks record, PartitionState state, long timeMs) {
        ArchiveTotals totals = state.head.archive();
        for (ChunkRow row : rows(
                totals.removed().lastIndex(),
                Math.min(record.removeThrough(), totals.dead().lastIndex()),
                state)) {
            state.overlay.delete(TierLayout.key(row.chunk().firstIndex()));
            totals = totals.withRemoved(row);
        }
        for (ChunkRow row : rows(totals.dead().lastIndex(), record.deadThrough(), state)) {
            put(row.deadSince(timeMs), state);
            totals = totals.withDead(row);
        }
        state.head.archive(totals);
    }

    private static List<ChunkRow> rows(long after, long through, PartitionState state) {
        List<ChunkRow> rows = new ArrayList<>();
        if (through > after) {
            state.overlay.scan(TierLayout.key(after + 1), TierLayout.end(), (key, value) -> {
                ChunkRow row = TierLayout.row(key, value);
                return row.chunk().lastIndex() <= through && rows.add(row);
            });
        }
        return rows;
    }

    private static void put(ChunkRow row, PartitionState state) {
        state.overlay.put(TierLayout.key(row.chunk().firstIndex()), TierLayout.value(row));
    }
}
