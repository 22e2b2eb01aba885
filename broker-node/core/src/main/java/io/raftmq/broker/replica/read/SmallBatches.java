package io.raftmq.broker.replica.read;

import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.store.RaftGroup;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.ObjIntConsumer;

/** Reads the batches of small entries {@linkplain RaftGroup#readTogether together}. The caller reads the others one by one. */
final class SmallBatches {
    private SmallBatches() {}

    /** @param sink gets a batch's verified bytes, valid only during the call, and its position in the list */
    static void read(List<QueueEntry> batches, RaftGroup group, ObjIntConsumer<ByteBuffer> sink) {
        long[] entries = new long[batches.size()];
        int[] firstBatch = new int[batches.size() + 1];
        int count = 0;
        for (int i = 0; i < batches.size(); i++) {
            long entry = batches.get(i).raftIndex();
            if (count == 0 || entries[count - 1] != entry) {
                entries[count++] = entry;
            }
            firstBatch[count] = i + 1;
        }
        if (count < 2) {
            return;
        }
        group.readTogether(Arrays.copyOf(entries, count), (payload, entry) -> {
            for (int i = firstBatch[entry]; i < firstBatch[entry + 1]; i++) {
                QueueEntry batch = batches.get(i);
                if (batch.position() <= payload.limit() - batch.length()) {
                    sink.accept(payload.slice(batch.position(), batch.length()), i);
                }
            }
        });
    }
}
