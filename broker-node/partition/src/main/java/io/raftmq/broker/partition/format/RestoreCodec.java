package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.model.Pauses;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The bodies of {@link RestoreRecord}s, and the pauses in a partition's head. */
public final class RestoreCodec {
    private static final int MAX_NAME_BYTES = 16_384;

    private RestoreCodec() {}

    /** Writes the body, and returns the record's type. */
    static int write(RestoreRecord record, ByteSink to) {
        if (record instanceof RestoreRecord.PauseDeadlines r) {
            to.varint(r.fromMs());
            return RecordType.PAUSE_DEADLINES;
        } else if (record instanceof RestoreRecord.ReuseOffsets) {
            return RecordType.REUSE_OFFSETS;
        } else if (record instanceof RestoreRecord.ReuseOffsetsAgain) {
            return RecordType.REUSE_OFFSETS_AGAIN;
        } else if (record instanceof RestoreRecord.ResumeDeadlines r) {
            to.varint(r.graceMs());
            long previous = 0;
            for (long id : r.transactions()) {
                to.varint(id - previous);
                previous = id;
            }
            return RecordType.RESUME_DEADLINES;
        }
        // Sorted, since each node of a restore builds the entry for itself.
        new TreeMap<>(((RestoreRecord.RewindClassic) record).offsets())
                .forEach((group, offset) -> to.text(group).varint(offset));
        return RecordType.REWIND_CLASSIC;
    }

    static RestoreRecord readResume(ByteSource from) {
        long graceMs = from.varint();
        List<Long> ids = new ArrayList<>();
        long id = 0;
        while (from.left() > 0) {
            id += from.varint();
            ids.add(id);
        }
        return new RestoreRecord.ResumeDeadlines(graceMs, ids);
    }

    static RestoreRecord readRewind(ByteSource from) {
        Map<String, Long> offsets = new TreeMap<>();
        while (from.left() > 0) {
            offsets.put(from.text(MAX_NAME_BYTES), from.varint());
        }
        return new RestoreRecord.RewindClassic(offsets);
    }

    public static ByteSink write(Pauses pauses, ByteSink to) {
        to.varint(pauses.periods().size());
        pauses.periods().forEach(pause -> to.varint(pause.fromMs()).varint(pause.toMs()));
        return to;
    }

    public static Pauses readPauses(ByteSource from) {
        List<Pauses.Pause> periods = new ArrayList<>();
        for (int left = from.varint(1, Pauses.MAX); left > 0; left--) {
            periods.add(new Pauses.Pause(from.varint(), from.varint()));
        }
        return new Pauses(List.copyOf(periods));
    }
}
