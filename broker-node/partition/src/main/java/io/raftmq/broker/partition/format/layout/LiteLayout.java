package io.raftmq.broker.partition.format.layout;

import io.raftmq.broker.partition.format.ByteSink;
import io.raftmq.broker.partition.format.ByteSource;
import io.raftmq.broker.partition.format.LiteCodec;
import io.raftmq.broker.partition.format.RecordCodec;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.lite.LaneRun;
import io.raftmq.broker.partition.model.lite.LiteSubscribers;
import io.raftmq.broker.partition.model.lite.LiteSubscription;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The rows of lite topics. None of them is loaded with the state.
 *
 * <pre>
 * 73 lane(8)                                a lane's last page ({@link Page})
 * 74 lane(8) endOffset(8)                   one of its earlier pages
 * 75 endOffset(8)                           the runs of a batch
 * 76 group(4) generation(4) lane(8)         a cursor
 * 77 group(4) generation(4)                 {@link CursorTotals}
 * 78 group(4) lane(8)                       a lite topic's name and subscribers
 * 79 group(4) length(2) member lane(8)      a subscription: name, time, whether it was evicted
 * 7A group(4) member                        {@link MemberTotals}
 * 7B group(4)                               the number of the group's rows in 79
 * 7C group(4) letter(8)                     the lane of a dead letter
 * 7D depth(1) prefix(8)                     the latest runs of the lanes that begin with these bits ({@link LaneBuffer})
 * </pre>
 */
public final class LiteLayout {
    private static final byte LAST_PAGE = 0x73;
    private static final byte EARLIER_PAGE = 0x74;
    private static final byte BATCH = 0x75;
    private static final byte CURSOR = 0x76;
    private static final byte CURSOR_TOTALS = 0x77;
    private static final byte SUBSCRIBERS = 0x78;
    private static final byte SUBSCRIPTION = 0x79;
    private static final byte MEMBER = 0x7A;
    private static final byte SUBSCRIPTION_COUNT = 0x7B;
    private static final byte LETTER = 0x7C;
    private static final byte NODE = 0x7D;
    private static final int GROUP_PREFIX = 5;

    private LiteLayout() {}

    /**
     * Consecutive runs of one lane.
     *
     * @param rank numbers the lane's messages consecutively, from any origin; this is the first one's
     * @param previousEnd in a lane's last page: where the one before it ends, or 0
     */
    public record Page(long rank, long previousEnd, List<OffsetRange> runs) {
        public long end() {
            return runs.get(runs.size() - 1).end();
        }

        /** The rank of its first message at or above the offset, or of the one after the page. */
        public long rankAt(long offset) {
            long result = rank;
            for (OffsetRange run : runs) {
                result += Math.max(0, Math.min(offset, run.end()) - run.first());
            }
            return result;
        }

        public byte[] encode() {
            ByteSink to = new ByteSink(64).zigzag(rank).varint(previousEnd);
            RecordCodec.ranges(runs, to);
            return to.toArray();
        }

        public static Page decode(byte[] value) {
            ByteSource from = new ByteSource(value);
            return new Page(from.zigzag(), from.varint(), RecordCodec.ranges(from));
        }
    }

    /** @param ahead how many more retained messages the cursors have passed than the group's own cursor; may be negative */
    public record CursorTotals(long cursors, long ahead) {
        public byte[] encode() {
            return new ByteSink(24).varint(cursors).zigzag(ahead).toArray();
        }

        public static CursorTotals decode(byte @Nullable [] value) {
            if (value == null) {
                return new CursorTotals(0, 0);
            }
            ByteSource from = new ByteSource(value);
            return new CursorTotals(from.varint(), from.zigzag());
        }
    }

    /** A member's subscriptions, and those of them that were not evicted. */
    public record MemberTotals(long rows, long active) {
        public byte[] encode() {
            return new ByteSink(24).varint(rows).varint(active).toArray();
        }

        public static MemberTotals decode(byte @Nullable [] value) {
            if (value == null) {
                return new MemberTotals(0, 0);
            }
            ByteSource from = new ByteSource(value);
            return new MemberTotals(from.varint(), from.varint());
        }
    }

    public static byte[] lastPageKey(long lane) {
        return ByteBuffer.allocate(9).put(LAST_PAGE).putLong(lane).array();
    }

    public static byte[] earlierPageKey(long lane, long end) {
        return ByteBuffer.allocate(17)
                .put(EARLIER_PAGE)
                .putLong(lane)
                .putLong(end)
                .array();
    }

    public static byte[] nodeKey(int depth, long prefix) {
        return ByteBuffer.allocate(10)
                .put(NODE)
                .put((byte) depth)
                .putLong(prefix)
                .array();
    }

    public static byte[] batchKey(long end) {
        return ByteBuffer.allocate(9).put(BATCH).putLong(end).array();
    }

    public static byte[] cursorKey(int group, int generation, long lane) {
        return key(CURSOR, group, 12).putInt(generation).putLong(lane).array();
    }

    public static byte[] cursorTotalsKey(int group, int generation) {
        return key(CURSOR_TOTALS, group, 4).putInt(generation).array();
    }

    public static byte[] subscribersKey(int group, long lane) {
        return key(SUBSCRIBERS, group, 8).putLong(lane).array();
    }

    public static byte[] subscriptionKey(int group, String member, long lane) {
        byte[] id = member.getBytes(StandardCharsets.UTF_8);
        return key(SUBSCRIPTION, group, 10 + id.length)
                .putShort((short) id.length)
                .put(id)
                .putLong(lane)
                .array();
    }

    public static byte[] memberKey(int group, String member) {
        byte[] id = member.getBytes(StandardCharsets.UTF_8);
        return key(MEMBER, group, id.length).put(id).array();
    }

    public static byte[] subscriptionCountKey(int group) {
        return key(SUBSCRIPTION_COUNT, group, 0).array();
    }

    public static byte[] letterKey(int group, long letter) {
        return key(LETTER, group, 8).putLong(letter).array();
    }

    /** Passes each key range that belongs to the group. */
    public static void rangesOf(int group, BiConsumer<byte[], byte[]> range) {
        for (byte kind = CURSOR; kind <= LETTER; kind++) {
            range.accept(key(kind, group, 0).array(), key(kind, group + 1, 0).array());
        }
    }

    /** The least key above this one. */
    public static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    /** For keys that end with a lane. */
    public static long laneOf(byte[] key) {
        return ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
    }

    public static String memberOf(byte[] key) {
        return new String(key, GROUP_PREFIX, key.length - GROUP_PREFIX, StandardCharsets.UTF_8);
    }

    public static byte[] number(long value) {
        return new ByteSink(10).zigzag(value).toArray();
    }

    public static long number(byte @Nullable [] value, long absent) {
        return value == null ? absent : new ByteSource(value).zigzag();
    }

    public static byte[] runs(List<LaneRun> runs) {
        return LiteCodec.runs(runs, new ByteSink(24 + 10 * runs.size())).toArray();
    }

    public static List<LaneRun> runs(byte[] value) {
        return LiteCodec.runs(new ByteSource(value));
    }

    public static byte[] subscribers(LiteSubscribers subscribers) {
        ByteSink to = new ByteSink(128).text(subscribers.name());
        subscribers.members().forEach(to::text);
        return to.toArray();
    }

    public static LiteSubscribers subscribers(byte[] value) {
        ByteSource from = new ByteSource(value);
        String name = from.text(LiteCodec.MAX_TEXT_BYTES);
        List<String> members = new ArrayList<>(1);
        while (from.left() > 0) {
            members.add(from.text(LiteCodec.MAX_TEXT_BYTES));
        }
        return new LiteSubscribers(name, members);
    }

    public static byte[] subscription(LiteSubscription subscription) {
        return new ByteSink(96)
                .text(subscription.name())
                .varint(subscription.sinceMs())
                .u8(subscription.evicted() ? 1 : 0)
                .toArray();
    }

    public static LiteSubscription subscription(byte[] value) {
        ByteSource from = new ByteSource(value);
        return new LiteSubscription(from.text(LiteCodec.MAX_TEXT_BYTES), from.varint(), from.u8() != 0);
    }

    private static ByteBuffer key(byte kind, int group, int more) {
        return ByteBuffer.allocate(GROUP_PREFIX + more).put(kind).putInt(group);
    }
}
