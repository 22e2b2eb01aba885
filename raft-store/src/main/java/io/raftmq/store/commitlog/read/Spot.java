package io.raftmq.store.commitlog.read;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.commitlog.index.EntryPlace;
import io.raftmq.store.commitlog.segment.Checksums;
import io.raftmq.store.commitlog.segment.EntryTable;
import io.raftmq.store.commitlog.segment.KindCode;
import io.raftmq.store.commitlog.segment.RecordHeader;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.SegmentHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Where an entry's record is said to begin in its segment, and how long its payload is said to be. */
record Spot(GroupId group, EntryPlace entry, long offset, int length) {

    private static final int PIECE = 64 << 10;

    /** Null if no record can lie at that packed place. */
    static @Nullable Spot at(GroupId group, EntryPlace entry, long place) {
        long offset = EntryTable.offset(place);
        int length = EntryTable.length(place);
        if (place == EntryTable.LOST
                || length < 0
                || offset < SegmentHeader.BYTES
                || offset + RecordHeader.size(length) > entry.segment().end()) {
            return null;
        }
        return new Spot(group, entry, offset, length);
    }

    /** The offset after its payload. */
    long end() {
        return offset + RecordHeader.BYTES + length;
    }

    boolean isIntact(ByteBuffer headerBytes, ByteBuffer payload) {
        RecordHeader header = headerIn(headerBytes);
        return header != null && KindCode.kind(header.kind()) != null && header.payloadCrc() == Checksums.of(payload);
    }

    boolean isIntactData(ByteBuffer headerBytes, ByteBuffer payload) {
        RecordHeader header = headerIn(headerBytes);
        return header != null
                && KindCode.kind(header.kind()) == LogRecord.Kind.DATA
                && header.payloadCrc() == Checksums.of(payload);
    }

    Segment segment() {
        return entry.segment();
    }

    /** In the whole log. */
    long position() {
        return segment().start() + offset;
    }

    ByteBuffer read(int from, int bytes) throws IOException {
        ByteBuffer read = ByteBuffer.allocate(bytes);
        segment().read(read, offset + from);
        return read.flip();
    }

    /** Null unless it is intact, and this entry's. */
    @Nullable
    RecordHeader header() throws IOException {
        return headerIn(read(0, RecordHeader.BYTES));
    }

    @Nullable
    RecordHeader headerIn(ByteBuffer bytes) {
        RecordHeader header = RecordHeader.decode(bytes, 0, segment().header().salt(), offset);
        return header != null && isNamedBy(header) ? header : null;
    }

    private boolean isNamedBy(RecordHeader header) {
        return (header.type() == RecordHeader.ENTRY || header.type() == RecordHeader.MOVED)
                && header.index() == entry.index()
                && header.term() == entry.term()
                && header.topicUid() == group.topicUid()
                && header.partition() == group.partition()
                && header.length() == length;
    }

    /** Piece by piece, through a buffer that stays in the processor's cache. */
    int payloadCrc() throws IOException {
        CRC32C crc = new CRC32C();
        ByteBuf room = PooledByteBufAllocator.DEFAULT.directBuffer(PIECE);
        try {
            for (int done = 0; done < length; done += PIECE) {
                ByteBuffer piece = room.nioBuffer(0, Math.min(PIECE, length - done));
                segment().read(piece, offset + RecordHeader.BYTES + done);
                crc.update(piece.flip());
            }
            return (int) crc.getValue();
        } finally {
            room.release();
        }
    }
}
