package io.raftmq.broker.partition.model.tier;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A row of the chunk table.
 *
 * @param lost the indexes of the chunk's entries that were given up
 * @param bytesBefore the size of all earlier chunks, deleted ones included
 * @param deadSinceMs 0 while the chunk is live
 * @param replacement null unless the chunk has replaced a damaged one
 */
public record ChunkRow(
        Chunk chunk,
        List<Long> lost,
        long bytesBefore,
        long deadSinceMs,
        @Nullable Replacement replacement) {
    public static final int MAX_LOST = 1_000;

    /** @param lost up to {@link #MAX_LOST} ranges of entries that were given up */
    public record Replacement(long originalSize, List<EntryRange> lost) {}

    public ChunkRow replacedBy(Chunk rebuilt, List<EntryRange> givenUp) {
        return new ChunkRow(rebuilt, lost, bytesBefore, deadSinceMs, new Replacement(countedSize(), givenUp));
    }

    public ChunkRow deadSince(long timeMs) {
        return new ChunkRow(chunk, lost, bytesBefore, Math.max(1, timeMs), replacement);
    }

    public boolean isLost(long index) {
        return lost.contains(index)
                || (replacement != null && replacement.lost().stream().anyMatch(range -> range.contains(index)));
    }

    /** Its part in the totals. A replacement leaves that unchanged, because all later rows include it. */
    public long countedSize() {
        return replacement == null ? chunk.size() : replacement.originalSize();
    }

    public boolean isLive() {
        return deadSinceMs == 0;
    }

    public long bytesThrough() {
        return bytesBefore + countedSize();
    }
}
