package io.raftmq.broker.replica.archive;

import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.client.objectstore.BadBackupException;
import io.raftmq.client.wire.BackupEntry;
import io.raftmq.store.CorruptEntry;
import io.raftmq.store.GroupId;
import io.raftmq.store.Tombstone;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.raft.EntryArchive;
import io.raftmq.store.raft.RaftStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the uploaded copy of an entry that is corrupt in the local log. Thread-safe. */
public final class ArchiveRepair implements EntryArchive {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveRepair.class);

    private final TierStore tier;
    private final RaftStore store;
    /** A slow store must leave a thread for repairs from peers. */
    private final Semaphore reading = new Semaphore(1);

    public ArchiveRepair(TierStore tier, RaftStore store) {
        this.tier = tier;
        this.store = store;
    }

    @Override
    public Optional<LogRecord> read(CorruptEntry wanted) throws IOException {
        Chunk chunk = store.group(wanted.group())
                .filter(group -> !group.id().equals(GroupId.METADATA))
                .map(group -> Archive.of(group.state()).chunkOf(wanted.index()))
                .orElse(null);
        if (chunk == null) {
            return Optional.empty();
        }
        if (!reading.tryAcquire()) {
            throw new IOException("another repair is reading from the store");
        }
        try {
            ByteBuffer entries = entriesOf(tier, wanted.group(), chunk, wanted.index());
            return Optional.ofNullable(BackupEntry.read(entries))
                    .filter(entry -> entry.term() == wanted.term())
                    .flatMap(ArchiveRepair::record);
        } finally {
            reading.release();
        }
    }

    /** Reads and checks a whole chunk, and returns its entries from an index on; none if the object is missing or damaged. */
    public static ByteBuffer entriesOf(TierStore tier, GroupId id, Chunk chunk, long fromIndex) throws IOException {
        String key = TierStore.key(id, chunk);
        byte[] object = tier.objects().get(key, (int) chunk.size() + 1);
        try {
            return TierStore.format(id, chunk).body(TierStore.describe(chunk), object, fromIndex);
        } catch (BadBackupException e) {
            LOG.warn(
                    "the object {} in {} is {}, so it cannot repair the log",
                    key,
                    tier,
                    object == null ? "missing" : "damaged");
            return ByteBuffer.allocate(0);
        }
    }

    /** Empty for an entry that was given up, and for a configuration, whose members a chunk does not have. */
    public static Optional<LogRecord> record(BackupEntry entry) {
        LogRecord.Kind kind = entry.kind() == BackupEntry.DATA ? LogRecord.Kind.DATA : LogRecord.Kind.NO_OP;
        return entry.kind() == BackupEntry.CONFIGURATION || Tombstone.is(entry.payload())
                ? Optional.empty()
                : Optional.of(new LogRecord(kind, entry.index(), entry.term(), entry.payload()));
    }
}
