package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.format.TakeoverRecord.Adopt;
import io.raftmq.broker.partition.format.TakeoverRecord.Enclose;
import io.raftmq.broker.partition.format.TakeoverRecord.ToLeases;
import io.raftmq.broker.partition.format.TakeoverRecord.ToOffsets;
import io.raftmq.broker.partition.model.story.RedeliveryId;

/** The bodies of {@link TakeoverRecord}s, field by field. */
final class TakeoverCodec {

    private TakeoverCodec() {}

    /** Writes the body, and returns the record's type. */
    static int write(TakeoverRecord record, ByteSink to) {
        to.varint(record.group());
        if (record instanceof Enclose r) {
            to.varint(r.offset()).raw(r.batch().duplicate());
            return RecordType.ENCLOSE;
        } else if (record instanceof Adopt r) {
            DeadLetterCodec.kept(r.place(), to.i64(r.id().high()).i64(r.id().low()));
            to.varint(r.attempts()).varint(r.dead() ? 1 : 0);
            return RecordType.ADOPT;
        }
        return record instanceof ToLeases ? RecordType.TO_LEASES : RecordType.TO_OFFSETS;
    }

    static TakeoverRecord read(int type, ByteSource from) {
        int group = RecordCodec.number(from);
        return switch (type) {
            case RecordType.TO_LEASES -> new ToLeases(group);
            case RecordType.TO_OFFSETS -> new ToOffsets(group);
            case RecordType.ENCLOSE -> new Enclose(group, from.varint(), from.raw(from.left()));
            case RecordType.ADOPT ->
                new Adopt(
                        group,
                        new RedeliveryId(from.i64(), from.i64()),
                        DeadLetterCodec.kept(from),
                        RecordCodec.number(from),
                        from.varint(0, 1) == 1);
            default -> throw new UnreadableEntryException("record type " + type + " is not a takeover record");
        };
    }
}
