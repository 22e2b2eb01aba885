package io.raftmq.broker.partition.model.tier;

/**
 * The scalars of a partition's archive.
 *
 * @param unarchived the first entry after the last chunk
 * @param local the first entry that replicas keep
 * @param added all chunks that were ever listed
 * @param dead those of them that were marked dead
 * @param removed those whose rows were removed
 */
public record ArchiveTotals(Boundary unarchived, Boundary local, Prefix added, Prefix dead, Prefix removed) {
    public static final ArchiveTotals NONE =
            new ArchiveTotals(Boundary.NONE, Boundary.NONE, Prefix.NONE, Prefix.NONE, Prefix.NONE);

    /** A Raft index, with the offset and the byte count that the queue had reached before that entry. */
    public record Boundary(long index, long offset, long queuedBytes) {
        static final Boundary NONE = new Boundary(0, 0, 0);
    }

    /** The chunks up to a Raft index. */
    public record Prefix(long lastIndex, long chunks, long bytes) {
        static final Prefix NONE = new Prefix(0, 0, 0);

        Prefix plus(ChunkRow row) {
            return new Prefix(row.chunk().lastIndex(), chunks + 1, bytes + row.countedSize());
        }
    }

    public long archivedTo() {
        return added.lastIndex();
    }

    public long liveCount() {
        return added.chunks() - dead.chunks();
    }

    public ArchiveTotals withAdded(ChunkRow row, long endOffset, long queuedBytes) {
        return new ArchiveTotals(
                new Boundary(row.chunk().lastIndex() + 1, endOffset, queuedBytes),
                local,
                added.plus(row),
                dead,
                removed);
    }

    public ArchiveTotals withLocal(Boundary from) {
        return new ArchiveTotals(unarchived, from, added, dead, removed);
    }

    public ArchiveTotals withDead(ChunkRow row) {
        return new ArchiveTotals(unarchived, local, added, dead.plus(row), removed);
    }

    public ArchiveTotals withRemoved(ChunkRow row) {
        return new ArchiveTotals(unarchived, local, added, dead, removed.plus(row));
    }
}
