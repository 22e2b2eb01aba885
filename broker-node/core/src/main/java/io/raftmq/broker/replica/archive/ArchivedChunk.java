package io.raftmq.broker.replica.archive;

import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.store.GroupId;

/** A chunk and its partition, which together name an object. */
public record ArchivedChunk(GroupId group, Chunk chunk) {
    public String key() {
        return TierStore.key(group, chunk);
    }

    int entries() {
        return Math.toIntExact(chunk.lastIndex() - chunk.firstIndex() + 1);
    }
}
