package io.raftmq.broker.request.consume;

import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.request.quota.Allowance;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntFunction;

/**
 * A fetch's batches, cut to what the quotas allow. The last one may name only its first messages: the reader fetches it again for
 * the rest, and pays for its bytes in proportion.
 *
 * @param messages that the reader gets
 * @param bytes that count against its quotas
 */
record FetchCut(List<QueueEntry> batches, long messages, long bytes) {
    /** Of a fetch without a filter from offset {@code from}. */
    static FetchCut of(List<QueueEntry> batches, long from, Allowance allowed) {
        if (allowed.equals(Allowance.UNLIMITED)) {
            return new FetchCut(
                    batches,
                    batches.stream().mapToLong(QueueEntry::count).sum(),
                    batches.stream().mapToLong(QueueEntry::length).sum());
        }
        return of(
                batches,
                i -> {
                    BitSet slots = new BitSet();
                    QueueEntry batch = batches.get(i);
                    slots.set((int) Math.max(0, from - batch.baseOffset()), batch.count());
                    return slots;
                },
                allowed);
    }

    /** @param wanted by the index of a batch, those of its messages that the reader is to get */
    static FetchCut of(List<QueueEntry> batches, IntFunction<BitSet> wanted, Allowance allowed) {
        List<QueueEntry> kept = new ArrayList<>();
        long messages = 0;
        long bytes = 0;
        for (int i = 0; i < batches.size() && messages < allowed.messages(); i++) {
            QueueEntry batch = batches.get(i);
            if (i > 0 && bytes + batch.length() > allowed.bytes()) {
                break;
            }
            BitSet slots = wanted.apply(i);
            int count = (int) Math.min(slots.cardinality(), allowed.messages() - messages);
            boolean cut = count < slots.cardinality();
            kept.add(
                    cut ? batch.firstOnly(slots.stream().skip(count).findFirst().orElseThrow()) : batch);
            messages += count;
            bytes += cut ? (long) batch.length() * count / batch.count() : batch.length();
        }
        return new FetchCut(kept, messages, bytes);
    }
}
