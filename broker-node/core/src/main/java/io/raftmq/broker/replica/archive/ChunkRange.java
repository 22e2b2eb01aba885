package io.raftmq.broker.replica.archive;

/**
 * Consecutive entries of a chunk, which are fetched with one request.
 *
 * @param start their position in the object; the first range also has the chunk's header
 */
record ChunkRange(long firstIndex, int entries, int start, int bytes) {
    long lastIndex() {
        return firstIndex + entries - 1;
    }

    /** Its bytes, followed by the position of each entry and the end of the last. */
    int cachedBytes() {
        return bytes + Integer.BYTES * (entries + 1);
    }
}
