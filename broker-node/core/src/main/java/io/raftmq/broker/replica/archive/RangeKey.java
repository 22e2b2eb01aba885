package io.raftmq.broker.replica.archive;

import org.jspecify.annotations.Nullable;

/**
 * What one load fetches.
 *
 * @param range null for the chunk's offset table
 */
record RangeKey(ArchivedChunk chunk, @Nullable ChunkRange range) {}
