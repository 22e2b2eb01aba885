package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.model.tier.ArchiveTotals;
import io.raftmq.broker.partition.model.tier.Chunk;
import java.nio.ByteBuffer;

/** The bodies of {@link TierRecord}s. */
final class TierCodec {
    private TierCodec() {}

    static int write(TierRecord record, ByteSink to) {
        if (record instanceof TierRecord.Archived r) {
            write(r.chunk(), to.varint(r.previousTo()).varint(r.chunk().firstIndex()))
                    .varint(r.endOffset())
                    .varint(r.queuedBytes());
            return RecordType.ARCHIVED;
        }
        if (record instanceof TierRecord.KeepLocalFrom r) {
            write(r.from(), to);
            return RecordType.KEEP_LOCAL_FROM;
        }
        TierRecord.DropChunks r = (TierRecord.DropChunks) record;
        to.varint(r.deadThrough()).varint(r.removeThrough());
        return RecordType.DROP_CHUNKS;
    }

    /** Writes all but the first index, which a row has in its key. */
    static ByteSink write(Chunk chunk, ByteSink to) {
        return to.varint(chunk.lastIndex())
                .varint(chunk.lastTerm())
                .varint(chunk.size())
                .raw(ByteBuffer.wrap(chunk.sha256Bytes()))
                .raw(ByteBuffer.wrap(chunk.origin().clusterHashBytes()))
                .i64(chunk.origin().topicUid());
    }

    static void write(ArchiveTotals.Boundary boundary, ByteSink to) {
        to.varint(boundary.index()).varint(boundary.offset()).varint(boundary.queuedBytes());
    }

    static TierRecord read(int type, ByteSource from) {
        return switch (type) {
            case RecordType.ARCHIVED ->
                new TierRecord.Archived(from.varint(), chunk(from.varint(), from), from.varint(), from.varint());
            case RecordType.KEEP_LOCAL_FROM -> new TierRecord.KeepLocalFrom(boundary(from));
            default -> new TierRecord.DropChunks(from.varint(), from.varint());
        };
    }

    static Chunk chunk(long firstIndex, ByteSource from) {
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

    static ArchiveTotals.Boundary boundary(ByteSource from) {
        return new ArchiveTotals.Boundary(from.varint(), from.varint(), from.varint());
    }

    private static byte[] bytes(ByteSource from, int length) {
        byte[] bytes = new byte[length];
        from.raw(length).get(bytes);
        return bytes;
    }
}
