package io.raftmq.broker.partition.model.tier;

/**
 * A row of the chunk table.
 *
 * @param bytesBefore the size of all earlier chunks, deleted ones included
 * @param deadSinceMs 0 while the chunk is live
 */
public record ChunkRow(Chunk chunk, long bytesBefore, long deadSinceMs) {
    public boolean isLive() {
        return deadSinceMs == 0;
    }

    public long bytesThrough() {
        return bytesBefore + chunk.size();
    }
}
