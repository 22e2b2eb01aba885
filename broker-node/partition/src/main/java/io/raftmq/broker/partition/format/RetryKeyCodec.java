package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.model.dedupe.RecentSend;
import io.raftmq.broker.partition.model.keyed.KeyHash;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Retry keys in records and in the state. */
public final class RetryKeyCodec {
    private static final int HELD = 1;
    private static final int HAS_ATTEMPT = 2;
    private static final List<RecentSend.Status> STATUSES = List.of(RecentSend.Status.values());

    private RetryKeyCodec() {}

    static int write(GenerationRecord.PutRetryKeys record, ByteSink to) {
        record.sends().forEach(send -> writeSend(send.getValue(), ClaimCodec.key(send.getKey(), to)));
        return RecordType.PUT_RETRY_KEYS;
    }

    static GenerationRecord read(ByteSource from) {
        List<Map.Entry<KeyHash, RecentSend>> sends = new ArrayList<>();
        while (from.left() > 0) {
            sends.add(Map.entry(ClaimCodec.key(from), readSend(from)));
        }
        return new GenerationRecord.PutRetryKeys(sends);
    }

    public static byte[] value(RecentSend send) {
        return writeSend(send, new ByteSink(32)).toArray();
    }

    public static RecentSend value(byte[] value) {
        ByteSource from = new ByteSource(value);
        RecentSend send = readSend(from);
        from.end();
        return send;
    }

    @SuppressWarnings("EnumOrdinal")
    private static ByteSink writeSend(RecentSend send, ByteSink to) {
        to.varint((send.held() ? HELD : 0) | (send.attempt() != 0 ? HAS_ATTEMPT : 0))
                .varint(send.position())
                .varint(send.timeMs());
        return send.attempt() == 0
                ? to
                : to.i64(send.attempt())
                        .varint(send.node())
                        .varint(send.status().ordinal());
    }

    private static RecentSend readSend(ByteSource from) {
        int flags = from.varint(0, HELD | HAS_ATTEMPT);
        boolean held = (flags & HELD) != 0;
        long position = from.varint();
        long timeMs = from.varint();
        return (flags & HAS_ATTEMPT) == 0
                ? new RecentSend(position, held, 0, 0, RecentSend.Status.STORED, timeMs)
                : new RecentSend(
                        position,
                        held,
                        from.i64(),
                        RecordCodec.number(from),
                        STATUSES.get(from.varint(0, STATUSES.size() - 1)),
                        timeMs);
    }
}
