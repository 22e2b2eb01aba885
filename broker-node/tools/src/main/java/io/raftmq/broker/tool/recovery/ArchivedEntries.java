package io.raftmq.broker.tool.recovery;

import io.raftmq.broker.partition.LoggedChunks;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.broker.replica.archive.ArchiveRepair;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.client.wire.BackupEntry;
import io.raftmq.store.GroupId;
import io.raftmq.store.Tombstone;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.raft.LogGap;
import io.raftmq.store.raft.StoppedStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads the entries of a gap from the tier's store, so that a recovery does not give up what was uploaded. Not thread-safe. */
final class ArchivedEntries {
    private static final int ENTRIES_AT_ONCE = 1_000;
    private static final int BYTES_AT_ONCE = 1 << 20;

    private final StoppedStore store;
    private final TierStore tier;
    private String loadedKey = "";
    private ByteBuffer loaded = ByteBuffer.allocate(0);

    ArchivedEntries(StoppedStore store, TierStore tier) {
        this.store = store;
        this.tier = tier;
    }

    /** The first archived entries of the gap: consecutive, of one term, and about 1 MiB at most unless there is just one. */
    List<LogRecord> copiesFor(GroupId id, LogGap gap) {
        if (tier.isConfigured() && gap.first() <= gap.last()) {
            for (Chunk chunk : chunksOf(id, gap)) {
                List<LogRecord> copies = select(entriesOf(id, chunk), gap);
                if (!copies.isEmpty()) {
                    return copies;
                }
            }
        }
        return List.of();
    }

    /** After a crash, the newest chunks are named only by entries that the state has not applied. */
    static List<Chunk> unappliedChunks(StoppedStore store, GroupId id, long lastIndex) {
        List<Chunk> chunks = new ArrayList<>();
        store.unapplied(id, lastIndex, entry -> {
            if (!Tombstone.is(entry.payload())) {
                chunks.addAll(LoggedChunks.in(entry.payload()));
            }
        });
        return chunks;
    }

    private List<Chunk> chunksOf(GroupId id, LogGap gap) {
        Archive archive = Archive.of(store.state(id));
        List<Chunk> chunks = new ArrayList<>(archive.liveChunks(gap.first(), ENTRIES_AT_ONCE));
        if (gap.last() > archive.archivedTo()) {
            chunks.addAll(unappliedChunks(store, id, store.replica(id, true).lastIndex()));
        }
        chunks.removeIf(chunk -> chunk.lastIndex() < gap.first() || chunk.firstIndex() > gap.last());
        return chunks;
    }

    /** Empty if the object is missing or damaged. */
    private ByteBuffer entriesOf(GroupId id, Chunk chunk) {
        String key = TierStore.key(id, chunk);
        if (!key.equals(loadedKey)) {
            try {
                loaded = ArchiveRepair.entriesOf(tier, id, chunk, 0);
            } catch (IOException e) {
                throw new RecoveryException(
                        "corrupt log entries have a copy in " + key + ", which cannot be read: " + e.getMessage()
                                + ". Repeat the command when the store is available, or without tier.store to give them up");
            }
            loadedKey = key;
        }
        return loaded.duplicate();
    }

    private static List<LogRecord> select(ByteBuffer entries, LogGap gap) {
        List<LogRecord> copies = new ArrayList<>();
        long bytes = 0;
        for (BackupEntry entry = BackupEntry.read(entries);
                entry != null && entry.index() <= gap.last() && copies.size() < ENTRIES_AT_ONCE;
                entry = BackupEntry.read(entries)) {
            Optional<LogRecord> copy = ArchiveRepair.record(entry).filter(record -> fits(record, gap));
            if (!copies.isEmpty()
                    && (copy.isEmpty()
                            || entry.term() != copies.get(0).term()
                            || bytes + entry.payload().remaining() > BYTES_AT_ONCE)) {
                break;
            }
            if (copy.isPresent()) {
                bytes += entry.payload().remaining();
                copies.add(copy.get());
            }
        }
        return copies;
    }

    private static boolean fits(LogRecord record, LogGap gap) {
        return record.index() >= gap.first() && record.term() >= gap.minTerm() && record.term() <= gap.maxTerm();
    }
}
