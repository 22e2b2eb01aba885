package io.raftmq.broker.partition;

import io.raftmq.broker.partition.format.EntryReader;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.keyed.KeyHash;
import io.raftmq.broker.partition.state.Changes;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.ReplayAfterGap;
import io.raftmq.store.StateReader;
import io.raftmq.store.StateWriter;
import io.raftmq.store.Tombstone;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Brings a partition's state past entries that are lost, and tells which messages went with them. Only one replica does this, while it is
 * stopped; the others copy the result. All writes belong to one batch.
 */
public final class PartitionSalvage {
    private static final int PAGE = 1_000;

    private final LoadedState loaded;
    private final Map<KeyHash, Long> keys = new HashMap<>();
    private @Nullable ReplayAfterGap afterGap;
    private long term;
    private long nextOrdinal;
    private long missing;

    public PartitionSalvage(StateReader state) {
        loaded = new LoadedState(state);
    }

    /** The retained offsets whose batches are in the given Raft entries. To be called before any replay. */
    public List<OffsetRange> offsetsIn(LongPredicate entries) {
        List<OffsetRange> ranges = new ArrayList<>();
        List<QueueEntry> page = loaded.messages.scan(loaded.state.head.logStart(), Integer.MAX_VALUE, PAGE);
        while (!page.isEmpty()) {
            for (QueueEntry entry : page) {
                if (entries.test(loaded.messages.located(entry).raftIndex())) {
                    ranges.add(new OffsetRange(entry.baseOffset(), entry.count()));
                }
            }
            page = loaded.messages.scan(page.get(page.size() - 1).endOffset(), Integer.MAX_VALUE, PAGE);
        }
        return ranges;
    }

    /** How many timers, open transactions, dead letters and retries behind retention are in the given Raft entries. */
    public long waitingIn(LongPredicate entries) {
        long[] count = {0};
        loaded.state.heldTables.bodies(body -> {
            count[0] += entries.test(body.raftIndex()) ? body.pins() : 0;
            return true;
        });
        return count[0];
    }

    /** As {@link PartitionMachine#replay}, but the payload may be a {@link Tombstone}. */
    public void replay(long raftIndex, long entryTerm, ByteBuffer payload, StateWriter out) {
        if (Tombstone.is(payload)) {
            if (afterGap == null) {
                afterGap = new ReplayAfterGap(loaded.state, keys);
            }
            afterGap.gap();
            missing++;
            return;
        }
        if (entryTerm != term) {
            term = entryTerm;
            nextOrdinal = loaded.state.head.chainNextIn(term);
        }
        EntryReader entry = new EntryReader(payload);
        // After a gap a void entry may pass for the next one. The true one must count then too: a duplicate is better
        // than a loss.
        if (afterGap == null ? entry.ordinal() == nextOrdinal : entry.ordinal() <= nextOrdinal + missing) {
            missing -= Math.max(0, entry.ordinal() - nextOrdinal);
            nextOrdinal = entry.ordinal() + 1;
            loaded.apply(entry, raftIndex, term, out, afterGap == null ? this::applyUnchanged : afterGap::apply);
        }
    }

    private void applyUnchanged(PartitionRecord record, PartitionState.At at, Changes changes) {
        loaded.state.apply(record, at, changes);
        ReplayAfterGap.noteKeys(record, at.timeMs(), keys);
    }

    /** The offsets that the replay left free for lost messages. */
    public List<OffsetRange> skippedOffsets() {
        return afterGap == null ? List.of() : afterGap.lostOffsets();
    }
}
