package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.format.GenerationRecord.CompleteClaim;
import io.raftmq.broker.partition.format.GenerationRecord.FreeKeys;
import io.raftmq.broker.partition.format.GenerationRecord.RotateKeys;
import io.raftmq.broker.partition.model.keyed.Due;
import io.raftmq.broker.partition.model.keyed.KeyHash;
import java.util.ArrayList;
import java.util.List;

/** The bodies of {@link GenerationRecord}s. */
final class GenerationCodec {
    private GenerationCodec() {}

    static int write(GenerationRecord record, ByteSink to) {
        if (record instanceof RotateKeys r) {
            to.i64(r.table()).varint(r.maxAgeMs());
            return RecordType.ROTATE_KEYS;
        }
        if (record instanceof GenerationRecord.PutRetryKeys r) {
            return RetryKeyCodec.write(r, to);
        }
        if (record instanceof FreeKeys r) {
            to.i64(r.table());
            r.keys().forEach(key -> ClaimCodec.key(key, to));
            return RecordType.FREE_KEYS;
        }
        CompleteClaim r = (CompleteClaim) record;
        ClaimCodec.key(r.held().key(), to.i64(r.table()))
                .varint(r.held().forgetAtMs())
                .varint(r.token())
                .varint(r.untilMs());
        return RecordType.COMPLETE_CLAIM;
    }

    static GenerationRecord read(int type, ByteSource from) {
        long table = from.i64();
        if (type == RecordType.ROTATE_KEYS) {
            return new RotateKeys(table, from.varint());
        }
        if (type == RecordType.COMPLETE_CLAIM) {
            return new CompleteClaim(table, new Due(ClaimCodec.key(from), from.varint()), from.varint(), from.varint());
        }
        List<KeyHash> keys = new ArrayList<>();
        while (from.left() > 0) {
            keys.add(ClaimCodec.key(from));
        }
        return new FreeKeys(table, keys);
    }
}
