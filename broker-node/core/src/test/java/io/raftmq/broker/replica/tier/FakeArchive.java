package io.raftmq.broker.replica.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.TestPartition;
import io.raftmq.broker.partition.decide.TierDecider;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.objectstore.Sha256;
import io.raftmq.store.GroupId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** A real partition state without Raft, and a store in memory. */
final class FakeArchive implements ArchiveLeader, ObjectStore {
    static final GroupId ID = new GroupId(7, 0);
    static final Chunk.Origin OWN = new Chunk.Origin("a".repeat(32), 7);
    static final Chunk.Origin FOREIGN = new Chunk.Origin("b".repeat(32), 3);
    static final String OWN_PREFIX = "7-0/" + OWN.clusterHash() + "-7/";

    final TestPartition partition = new TestPartition();
    final NavigableMap<String, byte[]> objects = new TreeMap<>();
    boolean held;
    boolean deposed;
    boolean refusesDeletes;
    int listings;
    Runnable afterListing = () -> {};

    static String key(Chunk chunk) {
        return TierStore.key(ID, chunk);
    }

    /** Sends a message and uploads all unarchived entries, without committing the chunk. */
    Chunk upload(Chunk.Origin origin) {
        partition.produce(1);
        byte[] content =
                ByteBuffer.allocate(Long.BYTES).putLong(partition.index).array();
        Chunk chunk = new Chunk(
                partition.machine.archive().nextIndex(),
                partition.index,
                partition.term,
                content.length,
                Sha256.of(content, content.length),
                origin);
        put(key(chunk), content);
        return chunk;
    }

    String archive(Chunk chunk) {
        assertThat(partition.committed(partition.leader.tier().decideArchived(chunk, List.of(), partition.now)))
                .isTrue();
        return key(chunk);
    }

    String archive() {
        return archive(upload(OWN));
    }

    void expireAll() {
        partition.now += 2;
        partition.committed(partition.leader.decideTrim(new Retention(1, -1, 0), Map::of, partition.now));
        commit(TierDecider::decideMarkDead);
    }

    @Override
    public GroupId id() {
        return ID;
    }

    @Override
    public long appliedIndex() {
        return partition.index;
    }

    @Override
    public boolean isHeld() {
        return held;
    }

    @Override
    public <T> T read(BiFunction<Archive, Long, T> query) {
        return query.apply(partition.machine.archive(), partition.now);
    }

    @Override
    public boolean commit(BiFunction<TierDecider, Long, Decision<Boolean>> decide) {
        return partition.committed(decide.apply(partition.leader.tier(), partition.now));
    }

    @Override
    public void readBarrier() throws Unavailable {
        if (deposed) {
            throw new Unavailable("deposed", null);
        }
    }

    /** A deposed leader learns of it only from a barrier. */
    @Override
    public void requireLeading() {}

    @Override
    public void put(String key, byte[] content) {
        objects.put(key, content);
    }

    @Override
    public byte @Nullable [] get(String key, long offset, int limit) {
        return objects.get(key);
    }

    @Override
    public NavigableMap<String, Long> list(String prefix) {
        NavigableMap<String, Long> sizes = new TreeMap<>();
        objects.subMap(prefix, prefix + "~").forEach((key, content) -> sizes.put(key, (long) content.length));
        listings++;
        afterListing.run();
        return sizes;
    }

    @Override
    public void delete(String key) throws IOException {
        if (refusesDeletes) {
            throw new IOException("access denied");
        }
        objects.remove(key);
    }
}
