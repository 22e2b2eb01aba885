package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.format.LaneRecord.Advance;
import io.raftmq.broker.partition.format.LaneRecord.Expire;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.Segment;
import io.raftmq.broker.partition.model.group.Segment.Fate;
import java.util.ArrayList;
import java.util.List;

/**
 * The bodies of lane records. A segment is a varint of {@code count * 8 + fate * 2 + (in a lane ? 1 : 0)}, then the lane's
 * 8 bytes if it is in one. A record that says why it passes messages has more fates, and {@code count * 16}.
 */
final class LaneCodec {
    private static final int FATE_SHIFT = 1;
    private static final int COUNT_SHIFT = 3;
    private static final Fate[] FATES = Fate.values();

    private LaneCodec() {}

    /** Writes the body, and answers its type. */
    static int write(LaneRecord record, ByteSink to) {
        to.varint(record.group());
        if (record instanceof Advance r) {
            to.varint(r.member()).u8(r.priority()).varint(r.invisibleMs()).varint(r.laneInvisibleMs());
            int type = r.segments().stream().anyMatch(segment -> segment.fate().disposition() != null)
                    ? RecordType.ADVANCE_WITH_REASONS
                    : RecordType.ADVANCE;
            r.segments().forEach(segment -> write(segment, countShift(type), to));
            return type;
        }
        if (record instanceof LaneRecord.DeferAck r) {
            RecordCodec.ranges(r.ranges(), to);
            return RecordType.DEFER_ACK;
        }
        RecordCodec.ranges(((Expire) record).ranges(), to);
        return RecordType.EXPIRE;
    }

    private static int countShift(int type) {
        return type == RecordType.ADVANCE ? COUNT_SHIFT : COUNT_SHIFT + 1;
    }

    private static void write(Segment segment, int countShift, ByteSink to) {
        int lane = segment.lane() == 0 ? 0 : 1;
        to.varint(segment.count() << countShift | (long) segment.fate().code() << FATE_SHIFT | lane);
        if (lane == 1) {
            to.i64(segment.lane());
        }
    }

    static Advance readAdvance(int type, ByteSource from) {
        int group = RecordCodec.number(from);
        int member = RecordCodec.number(from);
        int priority = from.u8();
        if (priority > ConsumerGroup.MAX_PRIORITY) {
            throw new UnreadableEntryException("unknown priority " + priority);
        }
        int invisibleMs = RecordCodec.number(from);
        int laneInvisibleMs = RecordCodec.number(from);
        List<Segment> segments = new ArrayList<>();
        while (from.left() > 0) {
            segments.add(segment(from, countShift(type)));
        }
        return new Advance(group, member, priority, invisibleMs, laneInvisibleMs, segments);
    }

    private static Segment segment(ByteSource from, int countShift) {
        long head = from.varint();
        int code = ((int) head & ((1 << countShift) - 1)) >>> FATE_SHIFT;
        if (code >= FATES.length) {
            throw new UnreadableEntryException("unknown fate " + code);
        }
        Fate fate = FATES[code];
        long lane = (head & 1) == 0 ? 0 : from.i64();
        try {
            return new Segment(head >>> countShift, fate, lane);
        } catch (IllegalArgumentException e) {
            throw new UnreadableEntryException("invalid cursor advance: " + e.getMessage(), e);
        }
    }

    static Expire readExpire(ByteSource from) {
        return new Expire(RecordCodec.number(from), RecordCodec.ranges(from));
    }

    static LaneRecord.DeferAck readDeferAck(ByteSource from) {
        return new LaneRecord.DeferAck(RecordCodec.number(from), RecordCodec.ranges(from));
    }
}
