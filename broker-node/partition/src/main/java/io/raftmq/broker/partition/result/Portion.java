package io.raftmq.broker.partition.result;

import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.held.BodyId;
import io.raftmq.broker.partition.result.Received.LeasedRun;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a receive leased of one stored batch.
 *
 * @param batch the first entry of the queue that names it
 * @param stretches by offset; at least one
 */
public record Portion(QueueEntry batch, List<Stretch> stretches) {
    /** Of a smaller batch too little could be left out to pay for looking into it. */
    static final int EXCERPT_FROM = 16 << 10;

    /**
     * Messages that are neighbours in the queue and in the batch.
     *
     * @param firstSlot the first message, counted within the batch
     */
    public record Stretch(long firstOffset, int count, int firstSlot, long storeTimeMs) {}

    /** One for each batch of which something is leased, in the order in which the queue first names them. */
    public static List<Portion> of(Received received) {
        List<LeasedRun> runs = new ArrayList<>(received.leases());
        runs.sort(Comparator.comparingLong(LeasedRun::firstOffset));
        Map<BodyId, Portion> portions = new LinkedHashMap<>();
        List<QueueEntry> entries = received.batches();
        int next = 0;
        for (LeasedRun run : runs) {
            long end = run.firstOffset() + run.count();
            while (next < entries.size() && entries.get(next).endOffset() <= run.firstOffset()) {
                next++;
            }
            for (int i = next; i < entries.size() && entries.get(i).baseOffset() < end; i++) {
                QueueEntry entry = entries.get(i);
                if (entry.endOffset() > run.firstOffset()) {
                    Portion portion = portions.computeIfAbsent(
                            new BodyId(entry.raftIndex(), entry.position()),
                            first -> new Portion(entry, new ArrayList<>()));
                    portion.stretches.add(within(entry, run.firstOffset(), end));
                }
            }
        }
        return List.copyOf(portions.values());
    }

    private static Stretch within(QueueEntry entry, long from, long to) {
        long first = Math.max(from, entry.baseOffset());
        return new Stretch(
                first,
                (int) (Math.min(to, entry.endOffset()) - first),
                entry.firstSlot() + (int) (first - entry.baseOffset()),
                entry.storeTimeMs());
    }

    /** Messages. */
    public int count() {
        return stretches.stream().mapToInt(Stretch::count).sum();
    }

    /** Its messages, counted within the batch. */
    public BitSet slots() {
        BitSet slots = new BitSet();
        stretches.forEach(stretch -> slots.set(stretch.firstSlot, stretch.firstSlot + stretch.count));
        return slots;
    }

    /** Whether it is half of a large batch at most, or may be: a reference does not know how many messages its batch has. */
    public boolean isWorthAnExcerpt() {
        return batch.length() >= EXCERPT_FROM && (batch.isReference() || count() <= batch.count() / 2);
    }
}
