package io.raftmq.broker.partition.format.layout;

import io.raftmq.broker.partition.format.ByteSink;
import io.raftmq.broker.partition.format.ByteSource;
import io.raftmq.broker.partition.format.ClassicPositionsCodec;
import io.raftmq.broker.partition.format.RecordCodec;
import io.raftmq.broker.partition.format.StateKeys;
import io.raftmq.broker.partition.format.StateValues;
import io.raftmq.broker.partition.model.group.ClassicPositions;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.DormantGroup;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The index of dormant groups, from feature level 4 on. Their other rows stay where they are.
 *
 * <pre>
 * 70 name(utf-8)                     the summary ({@link DormantGroup})
 * 71 group(4)                        the name
 * 72 endOffset(8)                    a deletion for space while groups were dormant ({@link SpaceTrim})
 * </pre>
 */
public final class DormantLayout {
    private static final byte SUMMARY = 0x70;
    private static final byte NAME = 0x71;
    private static final byte SPACE_TRIM = 0x72;

    /** The offsets [first, end) were deleted for space, and {@code before} others in earlier rows. */
    public record SpaceTrim(long first, long end, long before, long timeMs) {
        public long deletedBelow(long offset) {
            return before + Math.max(0, Math.min(offset, end) - first);
        }
    }

    private static final int NO_OFFSET = 0;
    private static final int OFFSET = 1;
    private static final int OFFSET_AND_POSITIONS = 2;

    private DormantLayout() {}

    public static byte[] summaryKey(String name) {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + text.length).put(SUMMARY).put(text).array();
    }

    public static byte[] summariesEnd() {
        return new byte[] {SUMMARY + 1};
    }

    public static byte[] nameKey(int group) {
        return key(NAME, group);
    }

    public static byte[] spaceTrimKey(long endOffset) {
        return ByteBuffer.allocate(9).put(SPACE_TRIM).putLong(endOffset).array();
    }

    public static byte[] value(DormantGroup group) {
        ByteSink to = new ByteSink(64)
                .varint(group.number())
                .varint(group.subscriptionVersion())
                .zigzag(group.position());
        CommittedOffset committed = group.committed();
        if (committed == null) {
            to.u8(NO_OFFSET);
        } else if (committed.positions().equals(ClassicPositions.NONE)) {
            StateValues.write(committed, to.u8(OFFSET));
        } else {
            ClassicPositionsCodec.write(
                    committed.positions(), StateValues.write(committed, to.u8(OFFSET_AND_POSITIONS)));
        }
        return to.varint(group.oldestCommitMs())
                .varint(group.outstanding())
                .varint(group.leased())
                .varint(group.deadLetters())
                .varint(group.members())
                .varint(group.logStart())
                .varint(group.reached())
                .toArray();
    }

    public static DormantGroup summary(byte[] key, byte[] value) {
        ByteSource from = new ByteSource(value);
        DormantGroup group = new DormantGroup(
                new String(key, 1, key.length - 1, StandardCharsets.UTF_8),
                RecordCodec.number(from),
                from.varint(),
                from.zigzag(),
                committed(from),
                from.varint(),
                from.varint(),
                from.varint(),
                from.varint(),
                from.varint(),
                from.varint(),
                from.varint());
        from.end();
        return group;
    }

    private static @Nullable CommittedOffset committed(ByteSource from) {
        return switch (from.varint(NO_OFFSET, OFFSET_AND_POSITIONS)) {
            case NO_OFFSET -> null;
            case OFFSET -> StateValues.readCommitted(from);
            default -> StateValues.readCommitted(from).with(ClassicPositionsCodec.read(from));
        };
    }

    public static byte[] value(SpaceTrim trim) {
        return new ByteSink(32)
                .varint(trim.first())
                .varint(trim.before())
                .varint(trim.timeMs())
                .toArray();
    }

    public static SpaceTrim spaceTrim(byte[] key, byte[] value) {
        ByteSource from = new ByteSource(value);
        SpaceTrim trim = new SpaceTrim(from.varint(), StateKeys.longOf(key), from.varint(), from.varint());
        from.end();
        return trim;
    }

    /** The first key of a group in a table whose keys begin with the group's number. */
    public static byte[] key(byte table, int group) {
        return ByteBuffer.allocate(5).put(table).putInt(group).array();
    }
}
