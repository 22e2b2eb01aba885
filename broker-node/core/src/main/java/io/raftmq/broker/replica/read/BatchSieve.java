package io.raftmq.broker.replica.read;

import io.netty.buffer.ByteBuf;
import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.filter.Properties;
import io.raftmq.broker.filter.StoredProperties;
import io.raftmq.broker.metrics.FilterCounters;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.client.wire.MessageHeads;
import io.raftmq.store.EntryLostException;
import io.raftmq.store.RaftGroup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Applies a filter to batches, their bodies passed over: in memory, or read once from the segment. */
final class BatchSieve {
    private static final int ON_LOOP_BYTES = 32 << 10;
    private static final int ON_LOOP_MESSAGES = 64;

    private final RaftGroup group;
    private final ArchivedBatches archived;
    private final Filter filter;
    private final FilterCounters counters;

    BatchSieve(RaftGroup group, ArchivedBatches archived, Filter filter, FilterCounters counters) {
        this.archived = archived;
        this.group = group;
        this.filter = filter;
        this.counters = counters;
    }

    /** Null unless that costs less than waking a reader: a cheap filter, and a few uncompressed messages in memory. Never blocks. */
    @Nullable
    List<BitSet> passingInMemory(List<QueueEntry> entries, UnaryOperator<QueueEntry> locate) {
        if (!filter.isCheap()) {
            return null;
        }
        List<ByteBuffer> batches = new ArrayList<>();
        long bytes = 0;
        long messages = 0;
        for (QueueEntry queued : entries) {
            QueueEntry entry = locate.apply(queued);
            bytes += entry.length();
            messages += entry.firstSlot() + entry.count();
            ByteBuffer batch = bytes > ON_LOOP_BYTES || messages > ON_LOOP_MESSAGES || LostBatches.isKnown(entry, group)
                    ? null
                    : EntryParts.recent(entry, group);
            if (batch == null || !isUncompressed(batch)) {
                return null;
            }
            batches.add(batch);
        }
        long startNanos = System.nanoTime();
        List<BitSet> results = new ArrayList<>(batches.size());
        for (int i = 0; i < batches.size(); i++) {
            results.add(passing(entries.get(i), batches.get(i)));
        }
        counters.nanos.add(System.nanoTime() - startNanos);
        return results;
    }

    private static boolean isUncompressed(ByteBuffer batch) {
        try {
            return BatchHeader.read(batch, 0).codec() == BatchHeader.CODEC_NONE;
        } catch (MalformedException countedByReader) {
            return false;
        }
    }

    /** Adds the result for each batch in order, up to the first that throws. */
    void addPassing(List<QueueEntry> entries, List<BitSet> results) throws IOException {
        long startNanos = System.nanoTime();
        int stored = archived.isEmpty() ? entries.size() : 0;
        while (stored > 0 && EntryParts.recent(entries.get(stored - 1), group) != null) {
            stored--;
        }
        BitSet[] gathered = new BitSet[entries.size()];
        SmallBatches.read(entries.subList(0, stored), group, (batch, i) -> {
            if (EntryParts.isIntact(batch)) {
                gathered[i] = passing(entries.get(i), batch);
            }
        });
        for (int i = 0; i < gathered.length; i++) {
            results.add(gathered[i] != null ? gathered[i] : passing(entries.get(i)));
        }
        counters.nanos.add(System.nanoTime() - startNanos);
    }

    /** The messages that pass, counted from the entry's first. One that cannot be read passes nowhere. */
    private BitSet passing(QueueEntry entry) throws IOException {
        if (LostBatches.isKnown(entry, group)) {
            return new BitSet();
        }
        if (archived.contains(entry.raftIndex())) {
            return archived.isLost(entry.raftIndex()) ? new BitSet() : passing(entry, archived.read(entry));
        }
        ByteBuffer recent = EntryParts.recent(entry, group);
        if (recent != null) {
            return passing(entry, recent);
        }
        ByteBuf bytes;
        try {
            // What does not pass reaches no consumer, who would find the damage.
            bytes = EntryParts.intactCopy(entry, group);
        } catch (EntryLostException e) {
            counters.unreadable.increment();
            return counted(entry, new BitSet());
        }
        try {
            return passing(entry, bytes.nioBuffer());
        } finally {
            bytes.release();
        }
    }

    private BitSet passing(QueueEntry entry, ByteBuffer batch) {
        BitSet passing = new BitSet(entry.count());
        try {
            sift(entry, batch, passing);
        } catch (MalformedException e) {
            counters.unreadable.increment();
        }
        return counted(entry, passing);
    }

    private BitSet counted(QueueEntry entry, BitSet passing) {
        counters.examined.add(entry.count());
        counters.passed.add(passing.cardinality());
        return passing;
    }

    private void sift(QueueEntry entry, ByteBuffer batch, BitSet passing) throws MalformedException {
        MessageHeads heads = MessageHeads.of(batch);
        Properties message = StoredProperties.of(heads);
        int end = entry.firstSlot() + entry.count();
        for (int slot = 0; slot < end && heads.next(); slot++) {
            if (slot >= entry.firstSlot() && filter.matches(message)) {
                passing.set(slot - entry.firstSlot());
            }
        }
    }
}
