package io.raftmq.broker.replica.tier;

import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.client.objectstore.ChunkFormat;
import io.raftmq.client.objectstore.ObjectRefusedException;
import io.raftmq.client.objectstore.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Checks that all live chunks of a partition are in the store, and the SHA-256 of a sample. Blocks; used by one thread, once. */
final class ObjectCheck {
    static final int SAMPLE_OBJECTS = 32;
    private static final long SAMPLE_BYTES = 32 << 20;

    interface Damage {
        /** @param content what is left of the object; null if the store refuses it, so that it may be intact */
        void found(Chunk chunk, String problem, byte @Nullable [] content)
                throws IOException, ArchiveLeader.Unavailable, InterruptedException;
    }

    private final ArchiveLeader leader;
    private final ObjectStore store;
    private final LongConsumer pace;
    private final Damage damage;

    ObjectCheck(ArchiveLeader leader, ObjectStore store, LongConsumer pace, Damage damage) {
        this.leader = leader;
        this.store = store;
        this.pace = pace;
        this.damage = damage;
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
        byte[] content;
        try {
            content = store.get(key, (int) chunk.size() + 1);
        } catch (ObjectRefusedException e) {
            report(chunk, "is unreadable, because the store refuses it: " + e.getMessage(), null);
            return;
        }
        pace.accept(content == null ? 0 : content.length);
        if (content == null) {
            report(chunk, "is missing", new byte[0]);
        } else if (!ChunkFormat.matches(content, chunk.sha256Bytes())) {
            report(chunk, content.length < chunk.size() ? "is truncated" : "has a wrong SHA-256", content);
        }
    }

    private void report(Chunk chunk, String problem, byte @Nullable [] content)
            throws IOException, ArchiveLeader.Unavailable, InterruptedException {
        leader.readBarrier(); // it may have expired meanwhile
        if (leader.read((archive, nowMs) -> chunk.equals(archive.chunkOf(chunk.firstIndex())))) {
            damage.found(chunk, problem, content);
        }
    }
}
