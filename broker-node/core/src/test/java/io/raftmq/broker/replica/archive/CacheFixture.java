package io.raftmq.broker.replica.archive;

import io.raftmq.broker.metrics.TierCounters;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.client.objectstore.ChunkFormat;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.wire.BackupEntry;
import io.raftmq.store.GroupId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.Stream;

/** A cache over a store in memory. The test runs its loads and moves its clock. */
public final class CacheFixture implements CacheScheduler, ObjectStore {
    public final TierCounters counters = new TierCounters();
    public final ArchiveCache cache;
    public boolean down;
    final Map<String, byte[]> objects = new HashMap<>();

    private final Path directory;
    private final Queue<Runnable> loads = new ArrayDeque<>();
    private final Queue<Map.Entry<Long, Runnable>> timers = new PriorityQueue<>(Map.Entry.comparingByKey());
    private long nowMs;

    public CacheFixture(Path directory, long maxBytes) {
        this.directory = directory;
        cache = new ArchiveCache(this, directory, maxBytes, counters, this);
    }

    /** Stores a chunk whose entries begin at index 1. */
    public ArchivedChunk store(int partition, List<ByteBuffer> payloads) {
        List<BackupEntry> entries = new ArrayList<>();
        payloads.forEach(payload -> entries.add(new BackupEntry(entries.size() + 1L, 1, BackupEntry.DATA, payload)));
        ChunkFormat.Encoded encoded = new ChunkFormat(new byte[16], 1, partition).log(entries);
        int size = encoded.content().remaining();
        var chunk = new Chunk(
                1,
                entries.size(),
                1,
                size,
                encoded.chunk().getSha256().toByteArray(),
                new Chunk.Origin(new byte[16], 1));
        var archived = new ArchivedChunk(new GroupId(1, partition), chunk);
        put(archived.key(), Arrays.copyOf(encoded.content().array(), size));
        return archived;
    }

    public CachedRange pinned(ArchivedChunk chunk, long index) {
        cache.load(chunk, index, () -> {});
        runLoads();
        return Objects.requireNonNull(cache.get(chunk, index), "the range was not loaded");
    }

    public void runLoads() {
        while (!loads.isEmpty()) {
            loads.remove().run();
        }
    }

    public void advance(long millis) {
        nowMs += millis;
        while (!timers.isEmpty() && timers.element().getKey() <= nowMs) {
            timers.remove().getValue().run();
        }
    }

    public List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    @Override
    public int threads() {
        return 4;
    }

    @Override
    public void execute(Runnable load) {
        loads.add(load);
    }

    @Override
    public void schedule(long delayMs, Runnable task) {
        timers.add(Map.entry(nowMs + delayMs, task));
    }

    @Override
    public long nanoTime() {
        return nowMs * 1_000_000;
    }

    @Override
    public void close() {}

    @Override
    public void put(String key, byte[] content) {
        objects.put(key, content);
    }

    @Override
    public byte[] get(String key, long offset, int limit) throws IOException {
        if (down) {
            throw new IOException("connection refused");
        }
        byte[] all = objects.get(key);
        return all == null
                ? null
                : Arrays.copyOfRange(
                        all, (int) Math.min(all.length, offset), (int) Math.min(all.length, offset + limit));
    }

    @Override
    public NavigableMap<String, Long> list(String prefix) {
        throw new AssertionError("reads do not list");
    }

    @Override
    public void delete(String key) {
        objects.remove(key);
    }
}
