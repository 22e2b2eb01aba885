package io.raftmq.broker.replica.tier;

import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.client.objectstore.ChunkFormat;
import io.raftmq.client.objectstore.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;

/** Checks that all live chunks of a partition are in the store, and the SHA-256 of a sample. Blocks; used by one thread, once. */
final class ObjectCheck {
    static final int SAMPLE_OBJECTS = 32;
    private static final long SAMPLE_BYTES = 32 << 20;

    private final ArchiveLeader leader;
    private final ObjectStore store;
    private final LongConsumer pace;
    private final BiConsumer<String, String> damaged;

    /** @param damaged takes an object's key and what is wrong with it */
    ObjectCheck(ArchiveLeader leader, ObjectStore store, LongConsumer pace, BiConsumer<String, String> damaged) {
        this.leader = leader;
        this.store = store;
        this.pace = pace;
        this.damaged = damaged;
    }

    /** @param suspects keys that are read besides the sample */
    void run(Set<String> suspects, Random random) throws IOException, ArchiveLeader.Unavailable, InterruptedException {
        // Chunks that are committed after this may be missing from the listing.
        long end = leader.read((archive, nowMs) -> archive.isEmpty() ? 0 : archive.archivedTo());
        Map<String, Long> sizes = end == 0 ? Map.of() : store.list(TierStore.prefix(leader.id()));
        NavigableMap<Long, Chunk> sample = new TreeMap<>();
        for (List<Chunk> page = page(0, end);
                !page.isEmpty();
                page = page(page.get(page.size() - 1).lastIndex() + 1, end)) {
            pace.accept(0);
            for (Chunk chunk : page) {
                String key = TierStore.key(leader.id(), chunk);
                if (sizes.getOrDefault(key, -1L) != chunk.size() || suspects.contains(key)) {
                    verify(chunk);
                } else {
                    sample.put(random.nextLong(), chunk);
                }
                if (sample.size() > SAMPLE_OBJECTS) {
                    sample.pollLastEntry();
                }
            }
        }
        long bytes = 0;
        for (Chunk chunk : sample.values()) {
            if (bytes < SAMPLE_BYTES) {
                verify(chunk);
                bytes += chunk.size();
            }
        }
    }

    private List<Chunk> page(long from, long end) throws ArchiveLeader.Unavailable, InterruptedException {
        return leader.read((archive, nowMs) -> archive.liveChunks(from, CleanupStore.STEP)).stream()
                .filter(chunk -> chunk.lastIndex() <= end)
                .toList();
    }

    private void verify(Chunk chunk) throws IOException, ArchiveLeader.Unavailable, InterruptedException {
        String key = TierStore.key(leader.id(), chunk);
        byte[] content = store.get(key, (int) chunk.size() + 1);
        pace.accept(content == null ? 0 : content.length);
        if (content != null && ChunkFormat.matches(content, chunk.sha256Bytes())) {
            return;
        }
        leader.readBarrier(); // it may have expired meanwhile
        if (leader.read((archive, nowMs) -> chunk.equals(archive.chunkOf(chunk.firstIndex())))) {
            damaged.accept(
                    key,
                    content == null
                            ? "is missing"
                            : content.length < chunk.size() ? "is truncated" : "has a wrong SHA-256");
        }
    }
}
