package io.raftmq.broker.partition.query;

import io.raftmq.broker.partition.format.StateKeys;
import io.raftmq.broker.partition.format.StateValues;
import io.raftmq.broker.partition.format.layout.TierLayout;
import io.raftmq.broker.partition.model.tier.ArchiveTotals;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.model.tier.ChunkRow;
import io.raftmq.broker.partition.model.tier.DeadChunk;
import io.raftmq.broker.partition.model.tier.EntryContents;
import io.raftmq.broker.partition.model.tier.EntryRange;
import io.raftmq.broker.partition.state.HeldTables;
import io.raftmq.broker.partition.state.PartitionHead;
import io.raftmq.broker.partition.state.QueueIndex;
import io.raftmq.store.StateReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Which of a partition's Raft entries are in the object store, and which must be in the local log. Every entry that the state refers to
 * is in a live chunk or at least at {@link #localRaftIndex}. Chunks skip only entries that nothing refers to.
 */
public final class Archive {
    private final StateReader state;
    private final PartitionHead head;
    private final HeldTables bodies;

    /** A view that follows the applied state. Only for the thread that owns it. */
    public Archive(StateReader state, PartitionHead head, HeldTables bodies) {
        this.state = state;
        this.head = head;
        this.bodies = bodies;
    }

    /** For any one thread. The figures are those at this call; rows are read on demand. */
    public static Archive of(StateReader state) {
        return new Archive(state, PartitionHead.read(state), HeldTables.of(state));
    }

    /** The last index of the last chunk, even if that was deleted since; 0 if there never was one. */
    public long archivedTo() {
        return head.archive().archivedTo();
    }

    /** Entries below this index are read from the store; 0 until the first local trim. */
    public long localFrom() {
        return head.archive().local().index();
    }

    /** The lowest index that the local log must keep. It never decreases. */
    public long localRaftIndex() {
        long queue = head.queueRaftIndex();
        return queue <= localFrom() ? localFrom() : Math.min(queue, bodies.lowestBodyFrom(localFrom()));
    }

    /** The lowest index that the state refers to, local or not. */
    public long trimmableRaftIndex() {
        return Math.min(head.queueRaftIndex(), bodies.lowestBodyFrom(0));
    }

    /** Where the next chunk starts. */
    public long nextIndex() {
        return Math.max(archivedTo() + 1, localRaftIndex());
    }

    /** Whether there is no live chunk. */
    public boolean isEmpty() {
        return liveCount() == 0;
    }

    public long liveCount() {
        return head.archive().liveCount();
    }

    public long deadCount() {
        return head.archive().dead().chunks() - head.archive().removed().chunks();
    }

    /** The last index of the last dead chunk; 0 if none is listed. */
    public long deadThrough() {
        return deadCount() == 0 ? 0 : head.archive().dead().lastIndex();
    }

    /** The size of the live chunks' objects. */
    public long archivedBytes() {
        return head.archive().added().bytes() - head.archive().dead().bytes();
    }

    /** Bytes of the retained batches that joined the queue from {@link #localFrom} on. */
    public long localBytes() {
        return retainedFrom(head.archive().local());
    }

    /** Bytes of the retained batches that joined the queue after {@link #archivedTo}. */
    public long unarchivedBytes() {
        return retainedFrom(head.archive().unarchived());
    }

    /** The first retained offset that joined the queue after {@link #archivedTo}, or the end offset. */
    public long archivedOffset() {
        return Math.max(head.logStart(), head.archive().unarchived().offset());
    }

    /** Only queued messages count, so that an upload or a carry-forward does not cause the next upload. */
    public boolean hasUnarchived() {
        return archivedOffset() < head.endOffset();
    }

    /** The store time of the oldest unarchived message; 0 if there is none. */
    public long oldestUnarchivedMs() {
        byte[] batch = hasUnarchived() ? state.get(StateKeys.queue(archivedOffset())) : null;
        return batch == null
                ? 0
                : StateValues.queueEntry(archivedOffset(), batch).storeTimeMs();
    }

    /** The live chunk with this entry, or null. */
    public @Nullable Chunk chunkOf(long index) {
        ChunkRow row = floor(index);
        return row != null && row.isLive() && row.chunk().contains(index) ? row.chunk() : null;
    }

    /** Whether the entry is archived, and was given up. */
    public boolean isLost(long index) {
        ChunkRow row = index <= archivedTo() ? floor(index) : null;
        return row != null && row.isLost(index);
    }

    /** Whether the state refers to entries that are only in the store. */
    public boolean needsStore() {
        return !isEmpty() && trimmableRaftIndex() < localFrom();
    }

    /** What would be lost with these entries. */
    public EntryContents contents(EntryRange entries) {
        QueueIndex queue = new QueueIndex(state, head);
        boolean[] needed = {false};
        bodies.bodies(entries.first(), entries.last() + 1, body -> {
            needed[0] = body.isNeeded(head.logStart());
            return !needed[0];
        });
        return new EntryContents(
                queue.firstWhere(batch -> batch.queuedIndex() >= entries.first()),
                queue.firstWhere(batch -> batch.queuedIndex() > entries.last()),
                needed[0]);
    }

    /** The live or dead chunk with this entry, or null. */
    public @Nullable Chunk listedChunkOf(long index) {
        ChunkRow row = floor(index);
        return row != null && row.chunk().contains(index) ? row.chunk() : null;
    }

    /** Up to {@code max} live chunks that end at or after an index, oldest first. */
    public List<Chunk> liveChunks(long fromIndex, int max) {
        List<Chunk> page = new ArrayList<>();
        if (!isEmpty() && max > 0) {
            scan(Math.max(fromIndex, head.archive().dead().lastIndex() + 1), row -> {
                if (row.isLive()) {
                    page.add(row.chunk());
                }
                return page.size() < max;
            });
        }
        return page;
    }

    /** As {@link #liveChunks}. All dead chunks precede the live ones. */
    public List<DeadChunk> deadChunks(long fromIndex, int max) {
        List<DeadChunk> page = new ArrayList<>();
        if (deadCount() > 0) {
            scan(
                    Math.max(fromIndex, firstListed()),
                    row -> !row.isLive()
                            && page.size() < max
                            && page.add(new DeadChunk(row.chunk(), row.deadSinceMs())));
        }
        return page;
    }

    /** The size of the chunks from the one with {@code firstIndex} to the last that starts at or before {@code lastIndex}. */
    public long chunkBytes(long firstIndex, long lastIndex) {
        ChunkRow first = floor(firstIndex);
        ChunkRow last = floor(lastIndex);
        return first == null || last == null ? 0 : last.bytesThrough() - first.bytesBefore();
    }

    private long retainedFrom(ArchiveTotals.Boundary boundary) {
        return head.storedBytes() - Math.max(head.trimmedBytes(), boundary.queuedBytes());
    }

    private long firstListed() {
        return head.archive().removed().lastIndex() + 1;
    }

    private void scan(long fromIndex, Predicate<ChunkRow> visitor) {
        Chunk first = listedChunkOf(fromIndex);
        state.scan(
                TierLayout.key(first == null ? fromIndex : first.firstIndex()),
                TierLayout.end(),
                (key, value) -> visitor.test(TierLayout.row(key, value)));
    }

    private @Nullable ChunkRow floor(long index) {
        ChunkRow[] found = new ChunkRow[1];
        if (index >= firstListed()) {
            state.floor(TierLayout.key(firstListed()), TierLayout.key(index), (key, value) -> {
                found[0] = TierLayout.row(key, value);
                return false;
            });
        }
        return found[0];
    }
}
