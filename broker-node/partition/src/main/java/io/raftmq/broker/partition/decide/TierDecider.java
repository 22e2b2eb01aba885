package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.TierRecord;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.tier.ArchiveTotals;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.model.tier.ChunkRow;
import io.raftmq.broker.partition.model.tier.DeadChunk;
import io.raftmq.broker.partition.model.tier.EntryRange;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.QueueIndex;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.meta.record.FeatureLevel;
import java.util.List;

/**
 * Decides what is archived, what stays local, and which chunks are dropped. Except for {@link #decideArchived} and {@link #decideReplace}, a result of true means that
 * the decision stopped short, and is to be repeated once it is applied.
 */
public final class TierDecider {
    private static final int CHUNKS_PER_STEP = 1_000;
    private static final int BODIES_PER_STEP = 4_000;

    private final Pipeline pipeline;
    private final PartitionState applied;
    private final QueueIndex queue;
    private final Archive archive;
    private final ChunkCarry localCarry;
    private final ChunkCarry archiveCarry;

    // Where local retention and disk pressure want the log to start. Bodies can hold it back.
    private long expiredBelow;
    private long pressedBelow;

    // Where the log could start, and how far the objects were found in the store for that.
    private long wantedBelow;
    private long storedBelow;
    private boolean unconfirmed;

    TierDecider(Pipeline pipeline, PartitionState applied, QueueIndex queue) {
        this.pipeline = pipeline;
        this.applied = applied;
        this.queue = queue;
        archive = new Archive(queue.state(), applied.head, applied.heldTables);
        localCarry = new ChunkCarry(pipeline, applied, archive);
        archiveCarry = new ChunkCarry(pipeline, applied, archive);
    }

    /** Lists an uploaded chunk of applied entries. False if it overlaps the archive, or would leave out an entry that is needed. */
    public Decision<Boolean> decideArchived(Chunk chunk, List<Long> lost, long nowMs) {
        Decision.Refused<Boolean> refused = pipeline.refused();
        if (refused != null) {
            return refused;
        } else if (!pipeline.mayArchive()) {
            return Decision.Refused.lasting(
                    ErrorCode.FEATURE_LEVEL, "tiered storage requires feature level " + FeatureLevel.TIER);
        }
        long archivedTo = proposed().archivedTo();
        if (chunk.firstIndex() <= archivedTo || chunk.firstIndex() > Math.max(archivedTo + 1, archive.nextIndex())) {
            return new Decision.Done<>(false);
        }
        ArchiveTotals.Boundary end = boundary(chunk.lastIndex() + 1);
        return propose(new TierRecord.Archived(archivedTo, chunk, lost, end.offset(), end.queuedBytes()), true, nowMs);
    }

    /** Applies the local retention to what is archived. A limit of -1 is none. */
    public Decision<Boolean> decideKeepLocal(long maxAgeMs, long maxBytes, long nowMs) {
        if (!archive.isEmpty() && archive.localFrom() <= archive.archivedTo()) {
            long stored = applied.head.storedBytes();
            QueueEntry kept = queue.floor(queue.firstWhere(batch -> (maxAgeMs < 0
                            || batch.storeTimeMs() > pipeline.timeline().timeFor(batch.storeTimeMs(), nowMs) - maxAgeMs)
                    && (maxBytes < 0 || stored - batch.bytesBefore() <= maxBytes)));
            expiredBelow = Math.min(kept == null ? Long.MAX_VALUE : kept.queuedIndex(), archive.archivedTo() + 1);
        }
        return decideCatchUp(nowMs);
    }

    /** For disk pressure: gives up the local copies of archived entries below an index, whatever their age. */
    public Decision<Boolean> decideFreeLocal(long belowIndex, long nowMs) {
        pressedBelow = Math.max(pressedBelow, Math.min(belowIndex, archive.archivedTo() + 1));
        return decideCatchUp(nowMs);
    }

    /** The local copies below this index are due to go, and wait for {@link #confirmStored}; 0 if none do. */
    public long uncheckedBelow() {
        return wantedBelow > Math.max(storedBelow, archive.localRaftIndex()) ? wantedBelow : 0;
    }

    /**
     * Lets {@link #decideCatchUp} give up the local copies below an index, whose objects were just found in the store.
     *
     * @param failed whether the next object was not
     */
    public void confirmStored(long belowIndex, boolean failed) {
        storedBelow = Math.max(storedBelow, belowIndex);
        unconfirmed = failed;
    }

    /** Goes on where a body or the check of the objects has held back one of the decisions above. */
    public Decision<Boolean> decideCatchUp(long nowMs) {
        Decision.Refused<Boolean> refused = pipeline.refused();
        if (refused != null || archive.isEmpty()) {
            return refused != null ? refused : new Decision.Done<>(false);
        }
        long from = Math.max(proposed().local().index(), archive.localRaftIndex());
        long target = Math.max(expiredBelow, pressedBelow);
        return target > from ? advance(from, boundary(target), nowMs) : new Decision.Done<>(false);
    }

    /** Stops at a body that is pinned or has joined the local part of the queue, so that no fresh delivery needs the store. */
    private Decision<Boolean> advance(long from, ArchiveTotals.Boundary target, long nowMs) {
        long[] end = {target.index()};
        int[] seen = {0};
        applied.heldTables.bodies(from, target.index(), body -> {
            if (body.isNeeded(target.offset()) || (body.raftIndex() > from && ++seen[0] > BODIES_PER_STEP)) {
                end[0] = body.raftIndex();
                return false;
            }
            return true;
        });
        wantedBelow = end[0];
        end[0] = Math.min(end[0], storedBelow);
        return end[0] <= from
                ? new Decision.Done<>(false)
                : propose(
                        new TierRecord.KeepLocalFrom(end[0] == target.index() ? target : boundary(end[0])),
                        seen[0] > BODIES_PER_STEP,
                        nowMs);
    }

    /** Lists the object that was rebuilt from a damaged one. False if that is no longer live. */
    public Decision<Boolean> decideReplace(Chunk damaged, Chunk rebuilt, List<EntryRange> lost, long nowMs) {
        Decision.Refused<Boolean> refused = pipeline.refused();
        if (refused != null) {
            return refused;
        } else if (!pipeline.mayReplaceChunks()) {
            return Decision.Refused.lasting(
                    ErrorCode.FEATURE_LEVEL,
                    "giving up archived messages requires feature level " + FeatureLevel.LOST_OBJECTS);
        }
        List<EntryRange> listed = lost.stream().limit(ChunkRow.MAX_LOST).toList();
        return damaged.equals(archive.chunkOf(damaged.firstIndex()))
                ? propose(new TierRecord.ReplaceChunk(rebuilt, listed), true, nowMs)
                : new Decision.Done<>(false);
    }

    /** Marks the chunks that nothing refers to any more. */
    public Decision<Boolean> decideMarkDead(long nowMs) {
        Decision.Refused<Boolean> refused = pipeline.refused();
        if (refused != null || archive.isEmpty()) {
            return refused != null ? refused : new Decision.Done<>(false);
        }
        long needed = archive.trimmableRaftIndex();
        long from = proposed().dead().lastIndex() + 1;
        if (archive.liveChunks(from, 1).stream().noneMatch(oldest -> oldest.lastIndex() < needed)) {
            return new Decision.Done<>(false);
        }
        List<Chunk> dead = archive.liveChunks(from, CHUNKS_PER_STEP).stream()
                .filter(chunk -> chunk.lastIndex() < needed)
                .toList();
        return propose(
                new TierRecord.DropChunks(dead.get(dead.size() - 1).lastIndex(), 0),
                dead.size() == CHUNKS_PER_STEP,
                nowMs);
    }

    /** Removes the rows of the dead chunks up to an index. Their objects must all have been deleted. */
    public Decision<Boolean> decideRemoveDeleted(long throughIndex, long nowMs) {
        Decision.Refused<Boolean> refused = pipeline.refused();
        if (refused != null) {
            return refused;
        }
        List<Chunk> deleted = archive.deadChunks(proposed().removed().lastIndex() + 1, CHUNKS_PER_STEP).stream()
                .map(DeadChunk::chunk)
                .filter(chunk -> chunk.lastIndex() <= throughIndex)
                .toList();
        return deleted.isEmpty()
                ? new Decision.Done<>(false)
                : propose(
                        new TierRecord.DropChunks(
                                0, deleted.get(deleted.size() - 1).lastIndex()),
                        deleted.size() == CHUNKS_PER_STEP,
                        nowMs);
    }

    /** The bodies that are only in the store and have outlived retention. They keep their chunks, and all later ones, from being dropped. */
    public CarryPlan planArchiveCarry(long nowMs) {
        if (archive.isEmpty()) {
            return CarryPlan.NOTHING;
        }
        long freedBelow = chunkStart(applied.head.queueRaftIndex());
        return archiveCarry.plan(
                new ChunkCarry.Range(
                        archive.trimmableRaftIndex(),
                        Math.min(archive.localFrom(), freedBelow),
                        freedBelow,
                        queue.start()),
                false,
                nowMs);
    }

    /** Whether the queue starts in the archive, so that its bytes say nothing about the local log's. */
    boolean archivesQueue() {
        return applied.head.queueRaftIndex() <= archive.archivedTo();
    }

    /** The bodies that keep archived entries in the local log. */
    CarryPlan planLocalCarry(boolean pressed, long nowMs) {
        long from = archive.localRaftIndex();
        long target = Math.max(applied.head.queueRaftIndex(), Math.max(expiredBelow, pressedBelow));
        if (target <= from || (unconfirmed && uncheckedBelow() > 0)) { // carrying would free nothing
            localCarry.reset();
            return CarryPlan.NOTHING;
        }
        // Disk pressure cannot wait for its target to reach the end of a chunk.
        Chunk pressedChunk = archive.chunkOf(pressedBelow - 1);
        long end = Math.max(chunkStart(target), pressedChunk == null ? 0 : pressedChunk.lastIndex() + 1);
        return localCarry.plan(
                new ChunkCarry.Range(from, end, end, boundary(target).offset()), pressed, nowMs);
    }

    private long chunkStart(long index) {
        Chunk chunk = archive.chunkOf(index);
        return chunk == null ? index : chunk.firstIndex();
    }

    private ArchiveTotals.Boundary boundary(long index) {
        long offset = queue.firstWhere(batch -> batch.queuedIndex() >= index);
        QueueEntry first = queue.floor(offset);
        return new ArchiveTotals.Boundary(
                index, offset, first == null ? applied.head.storedBytes() : first.bytesBefore());
    }

    private ArchiveTotals proposed() {
        return pipeline.view().head.archive();
    }

    private Decision<Boolean> propose(TierRecord record, boolean result, long nowMs) {
        return new Decision.Await<>(pipeline.append(record, pipeline.time(nowMs)), result);
    }
}
