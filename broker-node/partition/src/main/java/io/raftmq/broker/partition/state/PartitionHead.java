package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.ByteSink;
import io.raftmq.broker.partition.format.ByteSource;
import io.raftmq.broker.partition.format.PartitionRecord.Trim;
import io.raftmq.broker.partition.format.RestoreCodec;
import io.raftmq.broker.partition.format.StateKeys;
import io.raftmq.broker.partition.format.TimeCodec;
import io.raftmq.broker.partition.format.UnreadableEntryException;
import io.raftmq.broker.partition.format.layout.TierLayout;
import io.raftmq.broker.partition.model.OffsetReuse;
import io.raftmq.broker.partition.model.Pauses;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.held.HeldTotals;
import io.raftmq.broker.partition.model.tier.ArchiveTotals;
import io.raftmq.broker.partition.model.time.Timeline;
import io.raftmq.store.StateReader;

/** The scalars of a partition's state; stored as one value with each entry. */
public final class PartitionHead {
    private static final int FORMAT = 1;
    private static final int PACKS_KEYS = 1;
    private static final int HAS_PAUSES = 2;
    private static final int KEEPS_LEDGERS = 4;
    private static final int SEALED = 8;
    private static final int HAS_ARCHIVE = 16;
    private static final int REUSES_OFFSETS = 32;
    private static final int HAS_TIMELINE = 64;
    private static final int INDEXES_LITE = 128;

    private long endOffset;
    private long logStart;
    private long groupTimeMs;
    private long lastIndex;
    private long chainTerm;
    private long chainNext;
    private long leaseTerm;
    private long leases;
    private int nextGroup = 1;
    private long storedBytes;
    private long trimmedBytes;
    private long firstIndex;
    private long events;
    private long liteFrom = -1;
    private boolean packsKeys;
    private boolean keepsLedgers;
    private boolean sealed;
    private Pauses pauses = Pauses.NONE;
    private Timeline timeline = Timeline.NONE;
    private OffsetReuse reuse = OffsetReuse.NONE;
    private ArchiveTotals archive = ArchiveTotals.NONE;
    private final HeldTotals held;

    /** The state of a partition in which nothing has happened. */
    PartitionHead() {
        held = new HeldTotals();
    }

    private PartitionHead(ByteSource from) {
        int format = from.u8();
        if (format != FORMAT) {
            throw new UnreadableEntryException(
                    "state format version " + format + "; this build reads " + FORMAT + ": upgrade this node");
        }
        endOffset = from.varint();
        logStart = from.varint();
        groupTimeMs = from.varint();
        lastIndex = from.varint();
        chainTerm = from.varint();
        chainNext = from.varint();
        leaseTerm = from.varint();
        leases = from.varint();
        nextGroup = from.varint(1, Integer.MAX_VALUE);
        storedBytes = from.varint();
        trimmedBytes = from.varint();
        firstIndex = from.varint();
        held = new HeldTotals(from.varint(), from.varint(), from.varint(), from.varint(), from.varint());
        events = from.varint();
        int flags = from.left() > 0
                ? from.varint(
                        1,
                        PACKS_KEYS
                                | HAS_PAUSES
                                | KEEPS_LEDGERS
                                | SEALED
                                | HAS_ARCHIVE
                                | REUSES_OFFSETS
                                | HAS_TIMELINE
                                | INDEXES_LITE)
                : 0;
        sealed = (flags & SEALED) != 0;
        keepsLedgers = (flags & KEEPS_LEDGERS) != 0;
        packsKeys = (flags & PACKS_KEYS) != 0;
        if ((flags & HAS_ARCHIVE) != 0) {
            archive = TierLayout.totals(from);
        }
        if ((flags & HAS_PAUSES) != 0) {
            pauses = RestoreCodec.readPauses(from);
        }
        if ((flags & HAS_TIMELINE) != 0) {
            timeline = TimeCodec.readTimeline(from);
        }
        if ((flags & REUSES_OFFSETS) != 0) {
            reuse = new OffsetReuse(from.varint(), from.varint(), from.varint());
        }
        if ((flags & INDEXES_LITE) != 0) {
            liteFrom = from.varint();
        }
        from.end();
    }

    public static PartitionHead read(StateReader state) {
        byte[] stored = state.get(StateKeys.head());
        return stored == null ? new PartitionHead() : decode(stored);
    }

    public static PartitionHead decode(byte[] value) {
        return new PartitionHead(new ByteSource(value));
    }

    byte[] encode() {
        ByteSink to = new ByteSink(96)
                .u8(FORMAT)
                .varint(endOffset)
                .varint(logStart)
                .varint(groupTimeMs)
                .varint(lastIndex)
                .varint(chainTerm)
                .varint(chainNext)
                .varint(leaseTerm)
                .varint(leases)
                .varint(nextGroup)
                .varint(storedBytes)
                .varint(trimmedBytes)
                .varint(firstIndex)
                .varint(held.nextId())
                .varint(held.timed())
                .varint(held.half())
                .varint(held.bodyBytes())
                .varint(held.movedBelow())
                .varint(events);
        int flags = (packsKeys ? PACKS_KEYS : 0)
                | (keepsLedgers ? KEEPS_LEDGERS : 0)
                | (sealed ? SEALED : 0)
                | (indexesLite() ? INDEXES_LITE : 0)
                | (timeline.equals(Timeline.NONE) ? 0 : HAS_TIMELINE)
                | (reuse.raftIndex() > 0 ? REUSES_OFFSETS : 0)
                | (pauses.periods().isEmpty() ? 0 : HAS_PAUSES)
                | (archive.archivedTo() > 0 ? HAS_ARCHIVE : 0);
        // Absent until set: below feature level 3 the bytes must equal those of older nodes.
        if (flags != 0) {
            to.varint(flags);
        }
        if ((flags & HAS_ARCHIVE) != 0) {
            TierLayout.write(archive, to);
        }
        if ((flags & HAS_PAUSES) != 0) {
            RestoreCodec.write(pauses, to);
        }
        if ((flags & HAS_TIMELINE) != 0) {
            TimeCodec.write(timeline, to);
        }
        if ((flags & REUSES_OFFSETS) != 0) {
            to.varint(reuse.firstOffset()).varint(reuse.raftIndex()).varint(reuse.sinceMs());
        }
        if (indexesLite()) {
            to.varint(liteFrom);
        }
        return to.toArray();
    }

    PartitionHead copy() {
        return decode(encode());
    }

    /** The offset the next message gets. */
    public long endOffset() {
        return endOffset;
    }

    /** The oldest retained offset. */
    public long logStart() {
        return logStart;
    }

    /** Group time of the last entry; never goes back. */
    public long groupTimeMs() {
        return groupTimeMs;
    }

    /** Raft index of the last entry that took effect. */
    public long lastIndex() {
        return lastIndex;
    }

    /** The number that the next entry of {@code term} must carry to take effect. */
    public long chainNextIn(long term) {
        return term == chainTerm ? chainNext : 0;
    }

    /** Leases given in {@code term} so far. */
    public long leasesIn(long term) {
        return term == leaseTerm ? leases : 0;
    }

    /** The number the next new group gets. */
    int nextGroup() {
        return nextGroup;
    }

    /** Bytes of all batches ever stored. */
    public long storedBytes() {
        return storedBytes;
    }

    /** Bytes of all batches ever let go. */
    public long trimmedBytes() {
        return trimmedBytes;
    }

    /** Raft index of the entry that queued the first retained messages, 0 if none are retained. */
    public long firstIndex() {
        return firstIndex;
    }

    /** As {@link #firstIndex}, but the index after {@link #lastIndex} if no message is retained. */
    public long queueRaftIndex() {
        return firstIndex > 0 ? firstIndex : lastIndex + 1;
    }

    public ArchiveTotals archive() {
        return archive;
    }

    void archive(ArchiveTotals value) {
        archive = value;
    }

    /** Events of messages' stories told so far. */
    public long events() {
        return events;
    }

    /** The number of one more event. */
    long countEvent() {
        return events++;
    }

    /** Whether the key index may have rows of {@link PackedKeys}. */
    public boolean packsKeys() {
        return packsKeys;
    }

    /** Whether replay keeps a {@link LiteIndex}. */
    public boolean indexesLite() {
        return liteFrom >= 0;
    }

    /** The first offset that it covers, or -1. */
    public long liteFrom() {
        return liteFrom;
    }

    void liteFrom(long offset) {
        liteFrom = offset;
    }

    /** Whether replay keeps {@link Ledgers}. */
    public boolean keepsLedgers() {
        return keepsLedgers;
    }

    void keepLedgers() {
        keepsLedgers = true;
    }

    /** Whether sends are refused because the topic is about to be deleted. */
    public boolean isSealed() {
        return sealed;
    }

    void seal() {
        sealed = true;
    }

    public Timeline timeline() {
        return timeline;
    }

    void timeline(Timeline value) {
        timeline = value;
    }

    public Pauses pauses() {
        return pauses;
    }

    void pauses(Pauses value) {
        pauses = value;
    }

    public OffsetReuse reuse() {
        return reuse;
    }

    void reuseOffsets(long raftIndex) {
        reuse = new OffsetReuse(endOffset, raftIndex, 0);
    }

    void reuseOffsetsAgain(long raftIndex) {
        long first = reuse.isRecent(groupTimeMs) ? Math.min(reuse.firstOffset(), endOffset) : endOffset;
        reuse = new OffsetReuse(first, raftIndex, 0);
    }

    void packKeys() {
        packsKeys = true;
    }

    /** The counts of what is held. */
    public HeldTotals held() {
        return held;
    }

    /** The chain's next entry takes effect. */
    public void entry(long raftIndex, long term, long timeMs) {
        chainNext = chainNextIn(term) + 1;
        chainTerm = term;
        lastIndex = raftIndex;
        groupTimeMs = Math.max(groupTimeMs, timeMs);
        reuse = reuse.afterEntry(groupTimeMs);
    }

    /** Messages join the queue; of their batch's bytes {@code bytes} count as theirs. */
    void queued(QueueEntry entry, long bytes) {
        endOffset = entry.endOffset();
        storedBytes += bytes;
        if (firstIndex == 0) {
            firstIndex = entry.queuedIndex();
        }
    }

    void group() {
        nextGroup++;
    }

    void lease(long term) {
        leases = leasesIn(term) + 1;
        leaseTerm = term;
    }

    void skipLeases(long term, long count) {
        leases = Math.max(leasesIn(term), count);
        leaseTerm = term;
    }

    void trim(Trim trim) {
        logStart = trim.logStart();
        firstIndex = trim.firstIndex();
        trimmedBytes = trim.bytesBefore();
    }
}
