package io.raftmq.broker.gateway.common;

import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatch;
import io.raftmq.client.wire.SlotRuns;
import io.raftmq.client.wire.proto.BatchRef;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;

/** A message as it was read from a partition. */
public record StoredRecord(long offset, long storeTimeMs, MessageRecord message) {

    /**
     * Decodes the messages that a response names, in order, and checks each batch's CRC.
     *
     * @param sink returns false to stop
     * @throws MalformedException if a batch is corrupt
     */
    public static void decode(List<BatchRef> refs, ByteBuffer payload, Predicate<StoredRecord> sink) {
        int[] starts = new int[refs.size()];
        int next = payload.position();
        int decodedAt = -1;
        List<MessageRecord> decoded = List.of();
        for (int i = 0; i < refs.size(); i++) {
            BatchRef ref = refs.get(i);
            starts[i] = ref.getSameAs() > 0 ? starts[ref.getSameAs() - 1] : next;
            next += ref.getLength();
            if (ref.getCount() == 0) {
                continue;
            }
            if (starts[i] != decodedAt) {
                decodedAt = starts[i];
                decoded = RecordBatch.read(payload.duplicate().position(decodedAt))
                        .messages();
            }
            BitSet meant = SlotRuns.read(ref.getPassingList(), ref.getCount());
            for (int slot = meant.nextSetBit(0); slot >= 0; slot = meant.nextSetBit(slot + 1)) {
                if (!sink.test(new StoredRecord(
                        ref.getBaseOffset() + slot, ref.getStoreTimeMs(), decoded.get(ref.getFirstSlot() + slot)))) {
                    return;
                }
            }
        }
    }

    /** The size of a response's batches once decompressed, for deciding whether to decode them off the event loop. */
    public static long uncompressedBytes(ByteBuffer payload) {
        long bytes = 0;
        for (int at = payload.position(); at < payload.limit(); ) {
            BatchHeader header = BatchHeader.read(payload, at);
            bytes += header.uncompressedSize();
            at += header.totalBytes();
        }
        return bytes;
    }
}
