package io.raftmq.broker.tool.salvage;

import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.broker.replica.archive.ArchivedChunk;
import io.raftmq.broker.replica.archive.DamagedChunk;
import io.raftmq.client.cli.support.Salvage;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.wire.BackupEntry;
import io.raftmq.store.GroupId;
import io.raftmq.store.Tombstone;
import io.raftmq.store.commitlog.OfflineLog;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads an old replica's entries from its log, or else from the tier's store. */
final class OldEntries {
    /** The bodies of fired timers and committed transactions are in earlier chunks than their neighbors in the queue. */
    private static final int CACHED_CHUNKS = 4;

    private final GroupId id;
    private final Archive archive;
    private final OfflineLog log;
    private final Salvage.Job job;
    private final Map<Long, DamagedChunk> byFirstIndex = new LinkedHashMap<>(16, 0.75f, true);

    OldEntries(GroupId id, Archive archive, OfflineLog log, Salvage.Job job) {
        this.id = id;
        this.archive = archive;
        this.log = log;
        this.job = job;
    }

    /** @throws IllegalStateException if the store is needed and cannot be read: going on would send later messages first */
    OfflineLog.@Nullable Entry read(long index) {
        OfflineLog.Entry local = log.read(id, index);
        Chunk chunk = local != null && local.intact() ? null : archive.chunkOf(index);
        if (chunk == null) {
            return local;
        }
        BackupEntry entry = byFirstIndex
                .computeIfAbsent(chunk.firstIndex(), first -> load(new ArchivedChunk(id, chunk)))
                .entry(index);
        if (byFirstIndex.size() > CACHED_CHUNKS) {
            byFirstIndex.remove(byFirstIndex.keySet().iterator().next());
        }
        return entry == null || Tombstone.is(entry.payload())
                ? local
                : new OfflineLog.Entry(
                        index,
                        entry.term(),
                        entry.kind() == BackupEntry.DATA,
                        true,
                        entry.payload().slice());
    }

    private DamagedChunk load(ArchivedChunk object) {
        ObjectStore store = job.tierStore();
        byte[] content;
        try {
            content = store == null
                    ? null
                    : store.get(object.key(), (int) object.chunk().size());
        } catch (IOException e) {
            throw new IllegalStateException(
                    "cannot read " + object.key() + " from " + store + ": " + e.getMessage(), e);
        }
        if (content == null && !job.skipMissingObjects()) {
            throw new IllegalStateException(
                    store == null
                            ? "some messages are only in the old site's tier.store, and --tier-store is missing"
                            : store + " lacks the object " + object.key()
                                    + " (if it is lost, add --skip-missing-objects)");
        }
        return new DamagedChunk(object, content == null ? new byte[0] : content);
    }
}
