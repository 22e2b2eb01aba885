package io.raftmq.broker.tool.recovery;

import io.raftmq.broker.partition.PartitionSalvage;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.client.wire.proto.RecoveryLoss;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.state.ImageStore;
import io.raftmq.meta.state.MetadataSalvage;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.StateWriter;
import io.raftmq.store.raft.LogGap;
import io.raftmq.store.raft.StoppedStore;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/** What it costs to give up a replica's gaps, and how its state gets past them. */
final class Losses {
    private static final StateWriter DRY_RUN = new StateWriter() {
        @Override
        public void put(byte[] key, byte[] value) {}

        @Override
        public void delete(byte[] key) {}

        @Override
        public void deleteRange(byte[] from, byte[] to) {}
    };

    private Losses() {}

    /** Changes nothing. */
    static RecoveryLoss of(StoppedStore store, GroupId id, List<LogGap> gaps, long lastIndex) {
        RecoveryLoss.Builder loss = RecoveryLoss.newBuilder();
        NavigableMap<Long, Long> lastByFirst = new TreeMap<>(Map.of(Long.MIN_VALUE, Long.MIN_VALUE));
        for (LogGap gap : gaps) {
            long entries = gap.last() - gap.first() + 1;
            loss.setEntries(loss.getEntries() + entries);
            if (gap.first() > store.state(id).appliedIndex()) {
                loss.setUnappliedEntries(loss.getUnappliedEntries() + entries);
            }
            lastByFirst.put(gap.first(), gap.last());
        }
        if (!id.equals(GroupId.METADATA)) {
            LongPredicate lost = index -> index
                    <= Objects.requireNonNull(lastByFirst.floorEntry(index)).getValue();
            PartitionSalvage stored = new PartitionSalvage(store.state(id));
            loss.setWaitingMessages(stored.waitingIn(lost));
            stored.offsetsIn(lost).forEach(range -> add(range, loss));
            if (loss.getUnappliedEntries() > 0) {
                partition(store, id, lastIndex, DRY_RUN).skippedOffsets().forEach(range -> add(range, loss));
            }
        }
        return loss.build();
    }

    private static void add(OffsetRange range, RecoveryLoss.Builder loss) {
        int last = loss.getOffsetsCount() - 1;
        boolean continues = last >= 0 && loss.getOffsets(last).getLast() + 1 == range.first();
        (continues ? loss.getOffsetsBuilder(last) : loss.addOffsetsBuilder().setFirst(range.first()))
                .setLast(range.end() - 1);
    }

    static void giveUp(StoppedStore store, GroupId id, Set<PeerAddress> voters) {
        store.giveUpGaps(id, voters, (out, lastIndex) -> {
            if (id.equals(GroupId.METADATA)) {
                metadata(store, lastIndex).write(out);
            } else {
                partition(store, id, lastIndex, out);
            }
        });
    }

    /** The partition as it will be once this node's log is committed up to {@code lastIndex}. */
    static PartitionSalvage partition(StoppedStore store, GroupId id, long lastIndex) {
        return partition(store, id, lastIndex, DRY_RUN);
    }

    private static PartitionSalvage partition(StoppedStore store, GroupId id, long lastIndex, StateWriter out) {
        PartitionSalvage salvage = new PartitionSalvage(store.state(id));
        store.unapplied(id, lastIndex, entry -> salvage.replay(entry.index(), entry.term(), entry.payload(), out));
        return salvage;
    }

    /** The metadata as it will be once this node's log is committed up to {@code lastIndex}. */
    static MetadataSalvage metadata(StoppedStore store, long lastIndex) {
        MetadataSalvage salvage =
                new MetadataSalvage(ImageStore.load(store.state(GroupId.METADATA), FeatureLevel.SUPPORTED));
        store.unapplied(GroupId.METADATA, lastIndex, entry -> salvage.apply(entry.payload(), entry.index()));
        salvage.adopt(store.groups(), id -> store.replica(id).voters());
        return salvage;
    }
}
