package io.raftmq.broker.partition;

import io.raftmq.broker.partition.format.DedupeRecord;
import io.raftmq.broker.partition.format.EntryReader;
import io.raftmq.broker.partition.format.HeldRecord;
import io.raftmq.broker.partition.format.PartitionRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * A batch in a Raft entry, as far as the entry alone tells of it: for salvaging messages whose partition state is lost.
 *
 * @param position where the batch begins in the entry's payload
 * @param timeMs the entry's group time
 * @param stored tells by slot whether a message was stored, and not dropped for its dedupe key
 */
public record LoggedBatch(int position, int length, long timeMs, IntPredicate stored) {
    /** The batches that an entry stores or carries forward. Throws a {@link RuntimeException} if it is malformed. */
    public static List<LoggedBatch> in(ByteBuffer payload) {
        List<LoggedBatch> batches = new ArrayList<>();
        EntryReader entry = new EntryReader(payload);
        while (entry.hasNext()) {
            PartitionRecord record = entry.next();
            int at = entry.bodyPosition();
            if (record instanceof PartitionRecord.StoreBatch) {
                batches.add(new LoggedBatch(at, entry.bodyLength(), entry.groupTimeMs(), slot -> true));
            } else if (record instanceof DedupeRecord.StoreKeyed keyed) {
                batches.add(new LoggedBatch(
                        at,
                        keyed.header().totalBytes(),
                        entry.groupTimeMs(),
                        slot -> !keyed.slots().get(slot).repeated()));
            } else if (record instanceof HeldRecord.Carry carry && carry.batchBytes() > 0) {
                batches.add(
                        new LoggedBatch(at + carry.batchAt(), carry.batchBytes(), entry.groupTimeMs(), slot -> true));
            }
        }
        return batches;
    }
}
