package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.format.LiteRecord.AdvanceLite;
import io.raftmq.broker.partition.format.LiteRecord.MoveLite;
import io.raftmq.broker.partition.format.LiteRecord.OpenLite;
import io.raftmq.broker.partition.format.LiteRecord.StartLite;
import io.raftmq.broker.partition.format.LiteRecord.SubscribeLite;
import io.raftmq.broker.partition.model.lite.LaneRun;
import java.util.ArrayList;
import java.util.List;

/** The bodies of lite records. A run is its lane, its distance from the previous run's end, and its count. */
public final class LiteCodec {
    public static final int MAX_TEXT_BYTES = 1_024;
    private static final List<LiteRecord.Change> CHANGES = List.of(LiteRecord.Change.values());

    private LiteCodec() {}

    /** Returns the record's type. */
    static int write(LiteRecord record, ByteSink to) {
        if (record instanceof StartLite r) {
            runs(r.older(), to);
            return RecordType.START_LITE;
        } else if (record instanceof OpenLite r) {
            to.varint(r.group());
            return RecordType.OPEN_LITE;
        } else if (record instanceof SubscribeLite r) {
            to.varint(r.group()).text(r.member()).text(r.name()).varint(CHANGES.indexOf(r.change()));
            return RecordType.SUBSCRIBE_LITE;
        } else if (record instanceof AdvanceLite r) {
            runs(r.runs(), to.varint(r.group()));
            return RecordType.ADVANCE_LITE;
        }
        MoveLite r = (MoveLite) record;
        to.varint(r.group()).i64(r.lane()).varint(r.offset());
        return RecordType.MOVE_LITE;
    }

    static LiteRecord read(int type, ByteSource from) {
        return switch (type) {
            case RecordType.START_LITE -> new StartLite(runs(from));
            case RecordType.OPEN_LITE -> new OpenLite(RecordCodec.number(from));
            case RecordType.SUBSCRIBE_LITE ->
                new SubscribeLite(
                        RecordCodec.number(from),
                        from.text(MAX_TEXT_BYTES),
                        from.text(MAX_TEXT_BYTES),
                        CHANGES.get(from.varint(0, CHANGES.size() - 1)));
            case RecordType.ADVANCE_LITE -> new AdvanceLite(RecordCodec.number(from), runs(from));
            case RecordType.MOVE_LITE -> new MoveLite(RecordCodec.number(from), from.i64(), from.varint());
            default -> throw new IllegalArgumentException("not a lite record: " + type);
        };
    }

    public static ByteSink runs(List<LaneRun> runs, ByteSink to) {
        long end = 0;
        for (LaneRun run : runs) {
            to.i64(run.lane()).zigzag(run.first() - end).varint(run.count());
            end = run.end();
        }
        return to;
    }

    public static List<LaneRun> runs(ByteSource from) {
        List<LaneRun> runs = new ArrayList<>();
        long end = 0;
        while (from.left() > 0) {
            LaneRun run = new LaneRun(from.i64(), end + from.zigzag(), from.varint(1, Integer.MAX_VALUE));
            runs.add(run);
            end = run.end();
        }
        return runs;
    }
}
