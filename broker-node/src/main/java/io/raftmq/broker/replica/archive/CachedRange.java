package io.raftmq.broker.replica.archive;

import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Verified entries of a chunk, in a file or on the heap. A range is not evicted while it is pinned. Thread-safe. */
public final class CachedRange {
    final ArchiveCache cache;
    final ArchivedChunk chunk;
    final ChunkRange range;
    final @Nullable Path file;

    final long loadedNanos;
    private final Set<Long> lost;

    /** Cleared on eviction, because a timer may still refer to this range. */
    ChunkFetcher.@Nullable Content onHeap;

    /** Guarded by the cache, like the following. */
    int pins;

    long usedNanos;
    boolean wasRead;

    /** Has an extra pin until its first read, so that another load cannot evict it before that. */
    boolean awaited;

    CachedRange(
            ArchiveCache cache,
            ArchivedChunk chunk,
            ChunkRange range,
            ChunkFetcher.Content content,
            @Nullable Path file,
            long nowNanos) {
        this.cache = cache;
        this.chunk = chunk;
        this.range = range;
        this.file = file;
        this.onHeap = file == null ? content : null;
        this.lost = content.lost();
        this.loadedNanos = nowNanos;
        this.usedNanos = nowNanos;
    }

    public long firstIndex() {
        return range.firstIndex();
    }

    public long lastIndex() {
        return range.lastIndex();
    }

    /** The indexes of entries that were given up before they were archived. */
    public Set<Long> lost() {
        return lost;
    }

    public boolean isOnHeap() {
        return file == null;
    }

    /** Adds a pin. The caller must have one already. */
    public CachedRange pin() {
        cache.pin(this);
        return this;
    }

    public void unpin() {
        cache.unpin(this);
    }

    /** Reports that the cached copy is unreadable, so that the next read fetches the range again. */
    public void discard() {
        cache.discard(this);
    }

    RangeKey key() {
        return new RangeKey(chunk, range);
    }
}
