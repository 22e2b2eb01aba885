package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.model.tier.ArchiveTotals;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.model.tier.EntryRange;
import java.util.List;

/** A change of the partition's archive. Needs feature level 4. */
public sealed interface TierRecord extends PartitionRecord {
    /**
     * Lists an uploaded chunk.
     *
     * @param previousTo the record has no effect unless the archive ends here. Nothing refers to entries between it and the chunk
     * @param lost the indexes of the chunk's entries that were given up
     * @param endOffset the queue's end after the chunk's last entry
     * @param queuedBytes the bytes that had joined the queue by then
     */
    record Archived(long previousTo, Chunk chunk, List<Long> lost, long endOffset, long queuedBytes)
            implements TierRecord {}

    /** Replicas may delete earlier entries. No effect if it moves backwards, or beyond the first unarchived entry. */
    record KeepLocalFrom(ArchiveTotals.Boundary from) implements TierRecord {}

    /** Marks the chunks up to {@code deadThrough} as dead, and removes the rows of dead ones up to {@code removeThrough}. */
    record DropChunks(long deadThrough, long removeThrough) implements TierRecord {}

    /** Replaces the live chunk of the same entries by one in which the {@code lost} ones are tombstones. Needs feature level 5. */
    record ReplaceChunk(Chunk chunk, List<EntryRange> lost) implements TierRecord {}
}
