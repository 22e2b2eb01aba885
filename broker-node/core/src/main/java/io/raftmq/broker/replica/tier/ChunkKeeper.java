package io.raftmq.broker.replica.tier;

import io.raftmq.broker.metrics.TierCounters;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.client.objectstore.ChunkFormat;
import io.raftmq.client.objectstore.ChunkWriter;
import io.raftmq.client.objectstore.ObjectRefusedException;
import io.raftmq.store.GroupId;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes sure that the store has a listed chunk, and otherwise uploads it again from the local log. Blocks. Thread-safe. */
final class ChunkKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkKeeper.class);

    /** Of a larger object only the size is checked, unless it is known to be damaged. Reading all back would double the traffic. */
    private static final int READ_WHOLE_BYTES = 1 << 20;

    interface LocalLog {
        /** A chunk's entries; null unless all are here. */
        @Nullable
        ChunkWriter read(GroupId id, Chunk chunk);
    }

    private final TierStore tier;
    private final TierCounters counters;
    private final LocalLog log;

    ChunkKeeper(TierStore tier, TierCounters counters, LocalLog log) {
        this.tier = tier;
        this.counters = counters;
        this.log = log;
    }

    /** False if the object is lost and cannot be rebuilt. It is then reported as damaged. */
    boolean ensureStored(GroupId id, Chunk chunk) throws IOException {
        String key = TierStore.key(id, chunk);
        boolean known = counters.damaged.recent().contains(key);
        if (!isIntact(key, chunk, known || chunk.size() <= READ_WHOLE_BYTES)) {
            counters.damaged.add(key, 0, Long.MAX_VALUE);
            if (!known) {
                counters.damagedObjects.increment();
                LOG.warn(
                        "group {}: the object {} in {} is missing or damaged; its local entries are kept",
                        id,
                        key,
                        tier);
            }
            ChunkWriter entries = log.read(id, chunk);
            if (entries == null || !tier.putAgain(id, chunk, entries) || !isIntact(key, chunk, true)) {
                return false;
            }
            counters.uploadedChunks.increment();
            counters.uploadedBytes.add(chunk.size());
            LOG.warn(
                    "group {}: the object {} was uploaded again; check what deletes or changes objects in {}",
                    id,
                    key,
                    tier);
        } else if (!known) {
            return true;
        }
        counters.damaged.forget(key::equals);
        return true;
    }

    private boolean isIntact(String key, Chunk chunk, boolean whole) throws IOException {
        int length = whole ? (int) chunk.size() + 1 : 1;
        try {
            byte[] content = tier.objects().get(key, whole ? 0 : chunk.size() - 1, length);
            return content != null
                    && (whole ? ChunkFormat.matches(content, chunk.sha256Bytes()) : content.length == length);
        } catch (ObjectRefusedException e) {
            LOG.debug("the store refuses the object {}: {}", key, e.getMessage());
            return false;
        }
    }
}
