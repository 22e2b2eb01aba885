package io.raftmq.broker.tool.recovery;

import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.broker.replica.archive.ChunkEntries;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.client.objectstore.ChunkWriter;
import io.raftmq.client.wire.proto.RecoveryGroup;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.EntryGoneException;
import io.raftmq.store.GroupId;
import io.raftmq.store.raft.StoppedStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads again the chunks that a replicated bucket had not received when the other site was lost. The promoted site would otherwise
 * trim their entries, which are the last copy. Not thread-safe.
 */
final class MissingChunks {
    private static final Logger LOG = LoggerFactory.getLogger(MissingChunks.class);

    private final StoppedStore store;
    private final TierStore tier;

    MissingChunks(StoppedStore store, TierStore tier) {
        this.store = store;
        this.tier = tier;
    }

    /** Covers the partitions whose log continues from this node. An unavailable store does not stop a promotion. */
    void upload(RecoveryPlan plan, int node) {
        try {
            for (RecoveryGroup group : plan.getGroupsList()) {
                if (group.getArchived() && group.getSource() == node) {
                    upload(new GroupId(group.getTopicUid(), group.getPartition()), group.getAfterIndex());
                }
            }
        } catch (IOException e) {
            LOG.warn(
                    "tier.store was not checked for missing objects: {}. Run raftmq node scrub once it is available",
                    e.getMessage());
        }
    }

    private void upload(GroupId id, long lastIndex) throws IOException {
        Archive archive = Archive.of(store.state(id));
        List<Chunk> local = new ArrayList<>(archive.liveChunks(store.firstIndex(id), Integer.MAX_VALUE));
        local.addAll(ArchivedEntries.unappliedChunks(store, id, lastIndex));
        Set<String> stored = local.isEmpty()
                ? Set.of()
                : tier.objects().list(TierStore.prefix(id)).keySet();
        for (Chunk chunk : local) {
            String key = TierStore.key(id, chunk);
            if (!stored.contains(key)) {
                upload(id, chunk, key);
            }
        }
    }

    private void upload(GroupId id, Chunk chunk, String key) throws IOException {
        ChunkWriter writer = new ChunkWriter(Math.toIntExact(chunk.size()));
        try {
            for (long index = chunk.firstIndex(); index <= chunk.lastIndex(); index++) {
                writer.add(ChunkEntries.of(store.read(id, index)));
            }
        } catch (EntryGoneException | DamagedEntryException e) {
            LOG.warn("the object {} is missing from {}, and cannot be rebuilt: {}", key, tier, e.getMessage());
            return;
        }
        if (tier.putAgain(id, chunk, writer)) {
            LOG.info("the object {} was missing from {}, and has been rebuilt from the log", key, tier);
        } else {
            LOG.warn("the object {} is missing from {}, and some of its entries were given up", key, tier);
        }
    }
}
