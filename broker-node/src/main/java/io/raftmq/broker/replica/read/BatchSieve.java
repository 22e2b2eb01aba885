package io.raftmq.broker.replica.read;

import io.netty.buffer.ByteBuf;
import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.filter.Properties;
import io.raftmq.broker.filter.StoredProperties;
import io.raftmq.broker.metrics.FilterCounters;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.client.wire.MessageHeads;
import io.raftmq.store.EntryLostException;
import io.raftmq.store.RaftGroup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;

/** Applies a filter to batches, their bodies passed over: in memory, or read once from the segment. */
final class BatchSieve {
    private final RaftGroup group;
    private final Filter filter;
    private final FilterCounters counters;

    BatchSieve(RaftGroup group, Filter filter, FilterCounters counters) {
        this.group = group;
        this.filter = filter;
        this.counters = counters;
    }

    /** The messages that pass, counted from the entry's first. One that cannot be read passes nowhere. */
    BitSet passing(QueueEntry entry) throws IOException {
        long startNanos = System.nanoTime();
        BitSet passing = new BitSet(entry.count());
        ByteBuffer recent = EntryParts.recent(entry, group);
        try {
            if (LostBatches.isKnown(entry, group)) {
                return passing;
            } else if (recent != null) {
                sift(entry, recent, passing);
            } else {
                siftStored(entry, passing);
            }
        } catch (MalformedException | EntryLostException e) {
            counters.unreadable.increment();
        }
        counters.examined.add(entry.count());
        counters.passed.add(passing.cardinality());
        counters.nanos.add(System.nanoTime() - startNanos);
        return passing;
    }

    private void siftStored(QueueEntry entry, BitSet passing) throws IOException, MalformedException {
        // What does not pass reaches no consumer, who would find the damage.
        ByteBuf bytes = EntryParts.intactCopy(entry, group);
        try {
            sift(entry, bytes.nioBuffer(), passing);
        } finally {
            bytes.release();
        }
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
