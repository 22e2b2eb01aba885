package io.raftmq.broker.partition;

import io.raftmq.broker.partition.format.EntryBuilder;
import io.raftmq.broker.partition.format.EntryReader;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.keyed.KeyHash;
import io.raftmq.broker.partition.query.GroupStandings;
import io.raftmq.broker.partition.query.MessageStories;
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
    public static final String LOST_GROUPS = ReplayAfterGap.LOST_GROUPS;

    private static final int PAGE = 1_000;

    private final LoadedState loaded;
    private final long storedEnd;
    private final Map<KeyHash, Long> keys = new HashMap<>();
    private @Nullable ReplayAfterGap afterGap;
    private long term;
    private long nextOrdinal;
    private long missing;

    public PartitionSalvage(StateReader state) {
        loaded = new LoadedState(state);
        storedEnd = loaded.state.head.endOffset();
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
        if (entryTerm != term) {
            term = entryTerm;
            nextOrdinal = loaded.state.head.chainNextIn(term);
        }
        if (Tombstone.is(payload)) {
            if (afterGap == null) {
                afterGap = firstGap(raftIndex, out);
            }
            afterGap.gap();
            missing++;
            return;
        }

        EntryReader entry = new EntryReader(payload);
        // After a gap a void entry may pass for the next one. The true one must count then too: a duplicate is better
        // than a loss.
        if (afterGap == null ? entry.ordinal() == nextOrdinal : entry.ordinal() <= nextOrdinal + missing) {
            if (entry.ordinal() >= nextOrdinal) {
                missing = 0; // the chain has resumed, so a later jump marks a void entry
            }
            nextOrdinal = entry.ordinal() + 1;
            loaded.apply(entry, raftIndex, term, out, afterGap == null ? this::applyUnchanged : afterGap::apply);
        }
    }

    private ReplayAfterGap firstGap(long raftIndex, StateWriter out) {
        MessageStories stories = new MessageStories(loaded.reader, loaded.state, loaded.queue);
        // The rows of later messages are only in the batch, where their priorities cannot be looked up.
        ReplayAfterGap replay = new ReplayAfterGap(
                loaded.state,
                keys,
                (group, offset) -> offset < storedEnd
                        ? stories.isReached(group, offset)
                        : offset
                                < (group.isLite()
                                        ? group.laneCursor(loaded.state.lite.index.laneAt(offset))
                                        : group.cursor()));
        EntryBuilder entry = new EntryBuilder(0, 0, 0);
        entry.add(new PartitionRecord.OpenGroup(LOST_GROUPS));
        loaded.apply(
                new EntryReader(entry.build()),
                raftIndex,
                term,
                out,
                (record, at, changes) -> replay.noteLostGroups(at, changes));
        return replay;
    }

    /** As of the last replayed entry. */
    public GroupStandings groups() {
        return loaded.groups;
    }

    /** As of the last replayed entry. */
    public long endOffset() {
        return loaded.state.head.endOffset();
    }

    /** As of the last replayed entry. */
    public long nextHeldId() {
        return loaded.state.head.held().nextId();
    }

    /** As of the last replayed entry. */
    public long groupTimeMs() {
        return loaded.state.head.groupTimeMs();
    }

    private void applyUnchanged(PartitionRecord record, PartitionState.At at, Changes changes) {
        loaded.state.apply(record, at, changes);
        ReplayAfterGap.noteKeys(loaded.state, record, at.timeMs(), keys);
    }

    /** The offsets that the replay left free for lost messages. */
    public List<OffsetRange> skippedOffsets() {
        return afterGap == null ? List.of() : afterGap.lostOffsets();
    }
}
