package io.raftmq.broker.partition.model.tier;

import java.util.List;

/**
 * A row of the chunk table.
 *
 * @param lost the indexes of the chunk's entries that were given up
 * @param bytesBefore the size of all earlier chunks, deleted ones included
 * @param deadSinceMs 0 while the chunk is live
 */
public record ChunkRow(Chunk chunk, List<Long> lost, long bytesBefore, long deadSinceMs) {
    public static final int MAX_LOST = 1_000;

    public boolean isLive() {
        return deadSinceMs == 0;
    }

    public long bytesThrough() {
        return bytesBefore + chunk.size();
    }
}
