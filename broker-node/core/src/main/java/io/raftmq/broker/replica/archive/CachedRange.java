package io.raftmq.broker.replica.archive;

import io.netty.buffer.ByteBuf;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Verified entries of a chunk, in a file or in direct memory. A range is not evicted while it is pinned. Thread-safe. */
public final class CachedRange {
    private static final long IN_USE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long UNREAD_NANOS = TimeUnit.MINUTES.toNanos(1);

    final ArchiveCache cache;
    final ArchivedChunk chunk;
    final ChunkRange range;
    final @Nullable Path file;
    final @Nullable ByteBuf buffer;

    final long loadedNanos;
    private final Set<Long> lost;

    /** Guarded by the cache, like the following. */
    int pins;

    long usedNanos;
    boolean wasRead;

    /** It is in memory, and its reader has gone on to the next range. */
    boolean passed;

    /** Has an extra pin until its first read, so that another load cannot evict it before that. */
    boolean awaited;

    CachedRange(
            ArchiveCache cache,
            ArchivedChunk chunk,
            ChunkRange range,
            Set<Long> lost,
            @Nullable Path file,
            @Nullable ByteBuf buffer) {
        this.cache = cache;
        this.chunk = chunk;
        this.range = range;
        this.file = file;
        this.buffer = buffer;
        this.lost = lost;
        this.loadedNanos = cache.scheduler().nanoTime();
        this.usedNanos = loadedNanos;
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

    boolean isFollowedBy(CachedRange next) {
        return lastIndex() + 1 == next.firstIndex() && chunk.group().equals(next.chunk.group());
    }

    /** Whether evicting it is unlikely to cost a reader another load. */
    boolean isIdle(long nowNanos) {
        return passed || nowNanos - usedNanos > (wasRead ? IN_USE_NANOS : UNREAD_NANOS);
    }

    RangeKey key() {
        return new RangeKey(chunk, range);
    }
}
