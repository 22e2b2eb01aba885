package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.format.SpillRecord.ReleaseDiscarded;
import io.raftmq.broker.partition.format.SpillRecord.Spill;
import io.raftmq.broker.partition.format.SpillRecord.SpillTails;
import java.util.ArrayList;
import java.util.List;

/** The bodies of {@link SpillRecord}s, field by field in the order of the Java record. */
final class SpillCodec {
    private SpillCodec() {}

    /** Writes the body, and answers the record's type. */
    static int write(SpillRecord record, ByteSink to) {
        if (record instanceof Spill r) {
            RecordCodec.ranges(r.ranges(), to.varint(r.group()));
            return RecordType.SPILL;
        } else if (record instanceof SpillTails r) {
            to.varint(r.group()).varint(r.lanes().size());
            r.lanes().forEach(to::i64);
            return RecordType.SPILL_TAILS;
        } else if (record instanceof ReleaseDiscarded r) {
            to.varint(r.places());
            return RecordType.RELEASE_DISCARDED;
        }
        throw new IllegalArgumentException("unknown record " + record);
    }

    static Spill readSpill(ByteSource from) {
        return new Spill(RecordCodec.number(from), RecordCodec.ranges(from));
    }

    static SpillTails readSpillTails(ByteSource from) {
        int group = RecordCodec.number(from);
        List<Long> lanes = new ArrayList<>();
        for (int left = RecordCodec.number(from); left > 0; left--) {
            lanes.add(from.i64());
        }
        return new SpillTails(group, lanes);
    }

    static ReleaseDiscarded readReleaseDiscarded(ByteSource from) {
        return new ReleaseDiscarded(from.varint(1, Integer.MAX_VALUE));
    }
}
