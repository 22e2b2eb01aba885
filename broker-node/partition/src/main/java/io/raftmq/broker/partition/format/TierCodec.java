package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.model.tier.ArchiveTotals;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.model.tier.ChunkRow;
import io.raftmq.broker.partition.model.tier.EntryRange;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** The bodies of {@link TierRecord}s. */
public final class TierCodec {
    private TierCodec() {}

    static int write(TierRecord record, ByteSink to) {
        if (record instanceof TierRecord.Archived r) {
            write(
                            r.chunk(),
                            r.lost(),
                            to.varint(r.previousTo()).varint(r.chunk().firstIndex()))
                    .varint(r.endOffset())
                    .varint(r.queuedBytes());
            return RecordType.ARCHIVED;
        }
        if (record instanceof TierRecord.KeepLocalFrom r) {
            write(r.from(), to);
            return RecordType.KEEP_LOCAL_FROM;
        }
        if (record instanceof TierRecord.ReplaceChunk r) {
            writeRanges(r.lost(), write(r.chunk(), to.varint(r.chunk().firstIndex())));
            return RecordType.REPLACE_CHUNK;
        }
        TierRecord.DropChunks r = (TierRecord.DropChunks) record;
        to.varint(r.deadThrough()).varint(r.removeThrough());
        return RecordType.DROP_CHUNKS;
    }

    /** Writes all but the first index, which a row has in its key. */
    public static ByteSink write(Chunk chunk, List<Long> lost, ByteSink to) {
        write(chunk, to).varint(lost.size());
        lost.forEach(to::varint);
        return to;
    }

    private static ByteSink write(Chunk chunk, ByteSink to) {
        return to.varint(chunk.lastIndex())
                .varint(chunk.lastTerm())
                .varint(chunk.size())
                .raw(ByteBuffer.wrap(chunk.sha256Bytes()))
                .raw(ByteBuffer.wrap(chunk.origin().clusterHashBytes()))
                .i64(chunk.origin().topicUid());
    }

    public static void writeRanges(List<EntryRange> ranges, ByteSink to) {
        to.varint(ranges.size());
        ranges.forEach(range -> to.varint(range.first()).varint(range.last()));
    }

    public static List<EntryRange> ranges(ByteSource from) {
        EntryRange[] ranges = new EntryRange[from.varint(0, ChunkRow.MAX_LOST)];
        Arrays.setAll(ranges, i -> new EntryRange(from.varint(), from.varint()));
        return List.of(ranges);
    }

    public static void write(ArchiveTotals.Boundary boundary, ByteSink to) {
        to.varint(boundary.index()).varint(boundary.offset()).varint(boundary.queuedBytes());
    }

    static TierRecord read(int type, ByteSource from) {
        return switch (type) {
            case RecordType.ARCHIVED ->
                new TierRecord.Archived(
                        from.varint(), chunk(from.varint(), from), lost(from), from.varint(), from.varint());
            case RecordType.KEEP_LOCAL_FROM -> new TierRecord.KeepLocalFrom(boundary(from));
            case RecordType.REPLACE_CHUNK -> new TierRecord.ReplaceChunk(chunk(from.varint(), from), ranges(from));
            default -> new TierRecord.DropChunks(from.varint(), from.varint());
        };
    }

    public static Chunk chunk(long firstIndex, ByteSource from) {
        try {
            return new Chunk(
                    firstIndex,
                    from.varint(),
                    from.varint(),
                    from.varint(),
                    bytes(from, Chunk.SHA256_BYTES),
                    new Chunk.Origin(bytes(from, Chunk.Origin.HASH_BYTES), from.i64()));
        } catch (IllegalArgumentException e) {
            throw new UnreadableEntryException("the chunk at index " + firstIndex + " is malformed", e);
        }
    }

    public static List<Long> lost(ByteSource from) {
        Long[] indexes = new Long[from.varint(0, ChunkRow.MAX_LOST)];
        for (int i = 0; i < indexes.length; i++) {
            indexes[i] = from.varint();
        }
        return List.of(indexes);
    }

    public static ArchiveTotals.Boundary boundary(ByteSource from) {
        return new ArchiveTotals.Boundary(from.varint(), from.varint(), from.varint());
    }

    private static byte[] bytes(ByteSource from, int length) {
        byte[] bytes = new byte[length];
        from.raw(length).get(bytes);
        return bytes;
    }
}
