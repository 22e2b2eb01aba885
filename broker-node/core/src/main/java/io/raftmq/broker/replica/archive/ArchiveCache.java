package io.raftmq.broker.replica.archive;

import io.netty.buffer.ByteBuf;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.metrics.TierCounters;
import io.raftmq.broker.partition.model.tier.EntryRange;
import io.raftmq.client.objectstore.ChunkFormat;
import io.raftmq.client.objectstore.ObjectRefusedException;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.client.wire.proto.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's cache of archived entries. A range is loaded once however many readers want it, in the order of the requests, and
 * stays until it has been read, so every reader progresses even if the cache holds a single range. Thread-safe. Only {@link #clear},
 * {@link #releaseDisk} and {@link #close} block.
 */
public final class ArchiveCache implements AutoCloseable {
    /** A failed load is not repeated earlier. */
    static final int RETRY_MS = 500;

    /** How long a loaded range waits for the reader that asked for it. */
    static final int AWAITED_MS = 1_000;

    static final int MAX_LOADS = 4_096;

    private static final Logger LOG = LoggerFactory.getLogger(ArchiveCache.class);
    private static final int RETRY_LOADING_MS = 200;
    private static final int RETRY_DAMAGED_MS = 1_000;

    /** With its array header, a range still fits four of G1's smallest regions. */
    private static final int MAX_RANGE_BYTES = (4 << 20) - 64;

    private static final int MIN_RANGE_BYTES = 64 << 10;
    private static final int MEMORY_BYTES = 64 << 20;
    private static final int LARGE_RANGE_BYTES = 1 << 20;
    private static final int MAX_TABLE_RANGES = 65_536;
    private static final int MAX_REMEMBERED = 1_024;
    private static final int MAX_DAMAGED = 64;
    private static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long DISKLESS_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A load that is queued, runs, or has just failed. Without listeners it is read-ahead. */
    private static final class Load {
        final RangeKey key;
        final long index;
        final Set<Runnable> listeners = new HashSet<>();
        final long createdNanos;
        long wantedNanos;

        @Nullable
        Failure failure;

        Load(RangeKey key, long index, long nowNanos) {
            this.createdNanos = nowNanos;
            this.key = key;
            this.index = index;
        }

        int bytes() {
            ChunkRange range = key.range();
            return range == null ? 0 : range.cachedBytes();
        }

        void notifyListeners() {
            listeners.forEach(Runnable::run);
        }
    }

    private final ChunkFetcher fetcher;
    private final CacheFiles files;
    private final CacheBuffers buffers;
    private final CacheScheduler scheduler;
    private final TierCounters counters;
    private final CacheSpace disk;
    private final CacheSpace memory;
    private final Map<ArchivedChunk, List<ChunkRange>> tables = new LinkedHashMap<>(16, 0.75f, true);

    /** The damaged chunks that were examined, divided so that their intact entries stay readable. */
    private final Map<ArchivedChunk, List<ChunkRange>> damaged = new LinkedHashMap<>(16, 0.75f, true);

    private final Map<RangeKey, Load> loads = new HashMap<>();
    private final Queue<Load> queue = new ArrayDeque<>();
    private final Set<ArchivedChunk> reported = new HashSet<>();
    private final Set<RangeKey> wasInMemory = new HashSet<>();
    private final int maxTables;
    private int running;
    private long progressNanos;
    private long disklessUntilNanos;
    private String outage = "";
    private boolean closed;

    /** Deletes what an earlier process left in the directory. */
    public ArchiveCache(
            ObjectStore store, Path directory, long maxBytes, TierCounters counters, CacheScheduler scheduler) {
        int rangeBytes = (int) Math.max(MIN_RANGE_BYTES, Math.min(MAX_RANGE_BYTES, maxBytes / 16));
        this.maxTables = MAX_TABLE_RANGES / (ChunkFormat.MAX_BYTES / rangeBytes);
        this.fetcher = new ChunkFetcher(store, rangeBytes, counters);
        this.files = new CacheFiles(directory);
        this.scheduler = scheduler;
        this.counters = counters;
        this.disk = new CacheSpace(maxBytes, bytes -> bytes, range -> {
            counters.cacheBytes.addAndGet(-range.range.cachedBytes());
            files.evict(Objects.requireNonNull(range.file));
        });
        this.buffers = new CacheBuffers(rangeBytes);
        this.memory = new CacheSpace(
                Math.min(maxBytes, MEMORY_BYTES),
                buffers::capacityFor,
                range -> buffers.free(Objects.requireNonNull(range.buffer)));
        this.disklessUntilNanos = scheduler.nanoTime();
        files.deleteAll();
    }

    /** The range with that entry, pinned for the caller; null if it is not cached. */
    public synchronized @Nullable CachedRange get(ArchivedChunk chunk, long index) {
        CachedRange range = cached(keyOf(chunk, index));
        if (range != null) {
            pin(range);
            if (!range.awaited) {
                counters.cacheHits.increment();
            }
            range.usedNanos = scheduler.nanoTime();
            if (!range.wasRead) {
                range.wasRead = true;
                memory.forEach(other -> other.passed |= other.isFollowedBy(range));
            }
            endWait(range);
        }
        return range;
    }

    /**
     * Loads the range with that entry, unless that is in progress or has just failed.
     *
     * @param listener runs when it is worth asking again, with the cache's lock held
     * @return why it cannot be loaded now, or null
     */
    public synchronized @Nullable Failure load(ArchivedChunk chunk, long index, Runnable listener) {
        RangeKey key = keyOf(chunk, index);
        if (cached(key) != null) {
            listener.run();
            return null;
        }
        Load load = loads.get(key);
        if (load == null) {
            if (loads.size() >= MAX_LOADS) {
                return Failures.archiveUnavailable(
                        "too many reads are waiting for the tier store; retry later", RETRY_MS);
            }
            load = new Load(key, index, scheduler.nanoTime());
            if (running == 0 && load.createdNanos - progressNanos > ABANDONED_NANOS) {
                outage = "";
            }
            loads.put(key, load);
            queue.add(load);
            counters.cacheMisses.add(key.range() == null ? 0 : 1);
        }
        load.listeners.add(listener);
        load.wantedNanos = scheduler.nanoTime();
        startQueued();
        if (load.failure != null && !load.failure.getArchiveUnavailable()) {
            // Not done by the load itself: its chunk may have expired meanwhile, and then nobody asks again.
            counters.damaged.add(chunk.key(), index, index);
            counters.damagedObjects.add(remember(reported, chunk) ? 1 : 0);
        }
        return load.failure;
    }

    /** The entries whose load succeeds or fails with that of an entry. */
    public synchronized EntryRange loadedWith(ArchivedChunk chunk, long index) {
        ChunkRange range = keyOf(chunk, index).range();
        return range == null ? chunk.chunk().entries() : new EntryRange(range.firstIndex(), range.lastIndex());
    }

    /**
     * Loads the range with that entry if that takes nothing from other readers.
     *
     * @return the index after that range, or after the chunk if its ranges are not known yet
     */
    public synchronized long prefetch(ArchivedChunk chunk, long index) {
        RangeKey key = keyOf(chunk, index);
        if (queue.isEmpty()
                && running < scheduler.threads() - 1
                && loads.size() < MAX_LOADS
                && !loads.containsKey(key)
                && cached(key) == null) {
            long now = scheduler.nanoTime();
            Load load = new Load(key, index, now);
            if (start(load, range -> range.isIdle(now))) {
                loads.put(key, load);
            }
        }
        ChunkRange range = key.range();
        return (range == null ? chunk.chunk().lastIndex() : range.lastIndex()) + 1;
    }

    /** Whether loads are running and none has ended for that long. */
    public synchronized boolean isStalled(long millis) {
        return running > 0 && scheduler.nanoTime() - progressNanos > TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** How long the entry's load has taken so far; Long.MAX_VALUE if the store's last response was a failure. */
    public synchronized long loadingMs(ArchivedChunk chunk, long index) {
        Load load = loads.get(keyOf(chunk, index));
        if (load == null) {
            return 0;
        }
        return outage.isEmpty()
                ? TimeUnit.NANOSECONDS.toMillis(scheduler.nanoTime() - load.createdNanos)
                : Long.MAX_VALUE;
    }

    /** The failure for a read that cannot wait for its load any longer. */
    public synchronized Failure unavailable() {
        return outage.isEmpty()
                ? Failures.archiveUnavailable(
                        "archived messages are still being loaded from the tier store; retry later", RETRY_LOADING_MS)
                : Failures.archiveUnavailable("the tier store cannot be read: " + outage, RETRY_MS);
    }

    public CacheScheduler scheduler() {
        return scheduler;
    }

    /** Deletes the files that are not in use, and keeps new ranges in memory for the next ten seconds. */
    public void releaseDisk() {
        synchronized (this) {
            disklessUntilNanos = scheduler.nanoTime() + DISKLESS_NANOS;
            disk.removeIf(range -> range.pins == 0);
            startQueued();
        }
        files.deleteEvicted();
    }

    /** Forgets all ranges, failures and loads. */
    public void clear() {
        synchronized (this) {
            disk.removeIf(range -> true);
            memory.removeIf(range -> true);
            tables.clear();
            damaged.clear();
            outage = "";
            queue.clear();
            List.copyOf(loads.values()).forEach(this::forget);
        }
        files.deleteEvicted();
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            buffers.close();
            memory.removeIf(range -> true);
            loads.clear();
        }
        scheduler.close();
        files.deleteAll();
    }

    synchronized void pin(CachedRange range) {
        spaceOf(range).pin(range);
    }

    synchronized void unpin(CachedRange range) {
        spaceOf(range).unpin(range);
        startQueued();
    }

    synchronized void discard(CachedRange range) {
        spaceOf(range).removeIf(range::equals);
    }

    synchronized boolean isMostlyPinned(CachedRange range) {
        return spaceOf(range).isMostlyPinned();
    }

    private CacheSpace spaceOf(CachedRange range) {
        return range.file == null ? memory : disk;
    }

    private RangeKey keyOf(ArchivedChunk chunk, long index) {
        List<ChunkRange> divided = damaged.getOrDefault(chunk, List.of());
        if (divided.isEmpty() && fetcher.isSmall(chunk)) {
            return new RangeKey(chunk, ChunkFetcher.whole(chunk));
        }
        for (ChunkRange range : divided.isEmpty() ? tables.getOrDefault(chunk, List.of()) : divided) {
            if (index <= range.lastIndex()) {
                return new RangeKey(chunk, range);
            }
        }
        return new RangeKey(chunk, null);
    }

    private @Nullable CachedRange cached(RangeKey key) {
        CachedRange range = disk.get(key);
        return range != null ? range : memory.get(key);
    }

    private synchronized void endWait(CachedRange range) {
        if (range.awaited) {
            range.awaited = false;
            unpin(range);
        }
    }

    private void startQueued() {
        while (!queue.isEmpty() && running < scheduler.threads()) {
            Load next = queue.element();
            if (scheduler.nanoTime() - next.wantedNanos > ABANDONED_NANOS) {
                forget(next);
            } else if (!start(next, range -> true)) {
                return;
            }
            queue.remove();
        }
    }

    private boolean start(Load load, Predicate<CachedRange> evictable) {
        long now = scheduler.nanoTime();
        CacheSpace space = closed ? null : reserve(load, evictable, now);
        if (space == null) {
            return false;
        }
        if (running++ == 0) {
            progressNanos = now;
        }
        scheduler.execute(() -> run(load, space));
        return true;
    }

    /** Writing a file costs more than the rest of a load, and most large ranges are read only once. */
    private @Nullable CacheSpace reserve(Load load, Predicate<CachedRange> evictable, long now) {
        if (load.bytes() >= LARGE_RANGE_BYTES
                && !wasInMemory.contains(load.key)
                && memory.reserve(load.bytes(), range -> range.isIdle(now))) {
            remember(wasInMemory, load.key);
            return memory;
        }
        CacheSpace space = now - disklessUntilNanos < 0 ? memory : disk;
        return load.bytes() == 0 || space.reserve(load.bytes(), evictable) ? space : null;
    }

    private static <T> boolean remember(Set<T> set, T item) {
        if (set.size() >= MAX_REMEMBERED) {
            set.clear();
        }
        return set.add(item);
    }

    private void run(Load load, CacheSpace space) {
        ArchivedChunk chunk = load.key.chunk();
        ChunkRange range = load.key.range();
        try {
            if (range == null) {
                tableLoaded(load, fetcher.ranges(chunk));
            } else {
                keep(load, range, fetcher.fetch(chunk, range), space);
            }
        } catch (MalformedException e) {
            examine(load, space, e);
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            failed(load, space, e);
        } finally {
            synchronized (this) {
                running--;
                progressNanos = scheduler.nanoTime();
                startQueued();
            }
        }
    }

    /** Fails a load that met damage, unless the chunk can be split again. */
    private void examine(Load load, CacheSpace space, MalformedException damage) {
        ArchivedChunk chunk = load.key.chunk();
        try {
            examined(load, space, damage, wasExamined(chunk) ? null : fetcher.aroundDamage(chunk));
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            failed(load, space, e);
        }
    }

    private synchronized boolean wasExamined(ArchivedChunk chunk) {
        return damaged.containsKey(chunk);
    }

    private synchronized void examined(
            Load load, CacheSpace space, MalformedException damage, @Nullable List<ChunkRange> ranges) {
        ArchivedChunk chunk = load.key.chunk();
        if (ranges != null) {
            putBounded(damaged, chunk, ranges, MAX_DAMAGED);
        }
        if (ranges == null || keyOf(chunk, load.index).equals(load.key)) {
            failed(load, space, damage);
            return;
        }
        space.cancel(load.bytes());
        if (loads.remove(load.key, load)) {
            loadAgain(load);
        }
    }

    private static <K, V> void putBounded(Map<K, V> map, K key, V value, int max) {
        map.put(key, value);
        if (map.size() > max) {
            map.remove(map.keySet().iterator().next());
        }
    }

    private synchronized void tableLoaded(Load load, List<ChunkRange> ranges) {
        if (loads.remove(load.key, load)) {
            putBounded(tables, load.key.chunk(), ranges, maxTables);
            loadAgain(load);
        }
    }

    /** Goes on with a load after its chunk's ranges have become known. */
    private void loadAgain(Load load) {
        ArchivedChunk chunk = load.key.chunk();
        if (load.listeners.isEmpty()) {
            prefetch(chunk, load.index);
        }
        load.listeners.forEach(listener -> load(chunk, load.index, listener));
        load.notifyListeners();
    }

    private void keep(Load load, ChunkRange range, ChunkFetcher.Content content, CacheSpace space) {
        try {
            Path file = space == disk ? files.write(content.bytes(), content.positions()) : null;
            ByteBuf buffer = space == memory ? buffers.copy(content.bytes(), content.positions()) : null;
            loaded(load, new CachedRange(this, load.key.chunk(), range, content.lost(), file, buffer));
            files.deleteEvicted();
        } catch (IOException e) {
            LOG.warn("cannot write to the tier cache, so archived messages are read through memory: {}", e.toString());
            releaseDisk();
            synchronized (this) {
                space.cancel(load.bytes());
                forget(load);
            }
        }
    }

    private synchronized void loaded(Load load, CachedRange range) {
        outage = "";
        counters.damaged.readIntact(range.chunk.key(), range.firstIndex(), range.lastIndex());
        counters.cacheBytes.addAndGet(range.file == null ? 0 : load.bytes());
        pin(range);
        boolean current = loads.remove(load.key, load);
        if (current) {
            spaceOf(range).add(range);
        }
        if (load.listeners.isEmpty() || !current) {
            unpin(range);
            return;
        }
        range.awaited = true;
        scheduler.schedule(AWAITED_MS, () -> endWait(range));
        load.notifyListeners();
    }

    private synchronized void failed(Load load, CacheSpace space, Throwable why) {
        space.cancel(load.bytes());
        if (loads.get(load.key) != load) {
            return;
        }
        counters.readFailures.increment();
        String key = load.key.chunk().key();
        if (why instanceof MalformedException || why instanceof ObjectRefusedException) {
            load.failure = Failures.of(
                    ErrorCode.DAMAGED_DATA,
                    "object " + key + " of the tier store cannot be used: " + why.getMessage(),
                    RETRY_DAMAGED_MS);
        } else {
            if (outage.isEmpty()) {
                LOG.warn("cannot read object {} of the tier store: {}", key, why.toString());
            }
            outage = why instanceof IOException && why.getMessage() != null ? why.getMessage() : why.toString();
            load.failure = unavailable();
        }
        scheduler.schedule(RETRY_MS, () -> allowRetry(load));
        load.notifyListeners();
    }

    private synchronized void allowRetry(Load load) {
        if (load.failure != null && !load.failure.getArchiveUnavailable()) {
            tables.remove(load.key.chunk()); // the table has no checksum, and may be what was damaged
        }
        forget(load);
    }

    private void forget(Load load) {
        loads.remove(load.key, load);
        if (!closed) {
            load.notifyListeners();
        }
    }
}
