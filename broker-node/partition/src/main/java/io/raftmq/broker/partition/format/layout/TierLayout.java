package io.raftmq.broker.partition.format.layout;

import io.raftmq.broker.partition.format.ByteSink;
import io.raftmq.broker.partition.format.ByteSource;
import io.raftmq.broker.partition.format.StateKeys;
import io.raftmq.broker.partition.format.TierCodec;
import io.raftmq.broker.partition.model.tier.ArchiveTotals;
import io.raftmq.broker.partition.model.tier.ChunkRow;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The archive in a partition's state. Its {@link ArchiveTotals} are part of the head.
 *
 * <pre>
 * key                value
 * 60 firstIndex(8)   a {@link ChunkRow}
 * </pre>
 */
public final class TierLayout {
    private static final byte CHUNK = 0x60;

    private TierLayout() {}

    public static byte[] key(long firstIndex) {
        return ByteBuffer.allocate(9).put(CHUNK).putLong(firstIndex).array();
    }

    public static byte[] end() {
        return new byte[] {CHUNK + 1};
    }

    public static byte[] value(ChunkRow row) {
        ByteSink value = TierCodec.write(row.chunk(), row.lost(), new ByteSink(96))
                .varint(row.bytesBefore())
                .varint(row.deadSinceMs());
        ChunkRow.Replacement replacement = row.replacement();
        if (replacement != null) {
            TierCodec.writeRanges(replacement.lost(), value.varint(replacement.originalSize()));
        }
        return value.toArray();
    }

    public static ChunkRow row(byte[] key, byte[] value) {
        ByteSource from = new ByteSource(value);
        ChunkRow row = new ChunkRow(
                TierCodec.chunk(StateKeys.longOf(key), from),
                TierCodec.lost(from),
                from.varint(),
                from.varint(),
                from.left() == 0 ? null : new ChunkRow.Replacement(from.varint(), TierCodec.ranges(from)));
        from.end();
        return row;
    }

    public static void write(ArchiveTotals totals, ByteSink to) {
        TierCodec.write(totals.unarchived(), to);
        TierCodec.write(totals.local(), to);
        for (ArchiveTotals.Prefix prefix : List.of(totals.added(), totals.dead(), totals.removed())) {
            to.varint(prefix.lastIndex()).varint(prefix.chunks()).varint(prefix.bytes());
        }
    }

    public static ArchiveTotals totals(ByteSource from) {
        return new ArchiveTotals(
                TierCodec.boundary(from), TierCodec.boundary(from), prefix(from), prefix(from), prefix(from));
    }

    private static ArchiveTotals.Prefix prefix(ByteSource from) {
        return new ArchiveTotals.Prefix(from.varint(), from.varint(), from.varint());
    }
}
