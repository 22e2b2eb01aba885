package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.ClaimRecord;
import io.raftmq.broker.partition.format.DeadLetterRecord;
import io.raftmq.broker.partition.format.DeadLetterRecord.Letter;
import io.raftmq.broker.partition.format.DedupeRecord;
import io.raftmq.broker.partition.format.GenerationRecord;
import io.raftmq.broker.partition.format.HeldRecord;
import io.raftmq.broker.partition.format.LaneRecord;
import io.raftmq.broker.partition.format.LedgerRecord;
import io.raftmq.broker.partition.format.LiteRecord;
import io.raftmq.broker.partition.format.ModeRecord;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.format.PartitionRecord.StoreBatch;
import io.raftmq.broker.partition.format.RestoreRecord;
import io.raftmq.broker.partition.format.SpillRecord;
import io.raftmq.broker.partition.format.StoryRecord;
import io.raftmq.broker.partition.format.TakeoverRecord;
import io.raftmq.broker.partition.format.TakeoverRecord.Adopt;
import io.raftmq.broker.partition.format.TierRecord;
import io.raftmq.broker.partition.format.TimeRecord;
import io.raftmq.broker.partition.format.TransactionRecord;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.ProducerState;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.broadcast.MemberOffset;
import io.raftmq.broker.partition.model.dedupe.KeyedMessage;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.GroupPicture;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.keyed.Due;
import io.raftmq.broker.partition.model.keyed.Generations;
import io.raftmq.broker.partition.model.keyed.KeyHash;
import io.raftmq.broker.partition.state.PartitionState.At;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.BatchTraits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Replays the records that follow a lost entry. They were decided on a state that is not known, so their offsets, held ids and group numbers
 * may mean something else here. Every message is stored; a record that could make a group miss one is limited or left out. Among those are
 * all leases, acks, claims and trims, and most dead letters, so messages may be delivered again.
 */
public final class ReplayAfterGap {
    /**
     * Stands in for the pull groups that may have begun in a lost entry, whose names nothing else records. It has no offset, and is
     * forgotten like any idle pull group.
     */
    public static final String LOST_GROUPS = "raftmq-lost-offsets";

    private static final int UNKNOWN_GROUP = 0;

    /** The types that are always left out. A type that is neither here nor has a rule below fails the recovery. */
    private static final Set<Class<? extends PartitionRecord>> DROPPED = Set.of(
            // Without these, messages may be repeated.
            PartitionRecord.Lease.class,
            PartitionRecord.SkipLeases.class,
            PartitionRecord.Ack.class,
            PartitionRecord.Fail.class,
            PartitionRecord.ChangeVisibility.class,
            LaneRecord.Advance.class,
            LiteRecord.AdvanceLite.class,
            LaneRecord.Expire.class,
            LaneRecord.DeferAck.class,
            LedgerRecord.Dismiss.class,
            LedgerRecord.Mark.class,
            StoryRecord.NameMember.class,
            ClaimRecord.PutClaim.class,
            ClaimRecord.PackClaim.class,
            ClaimRecord.DropClaims.class,
            GenerationRecord.CompleteClaim.class,
            GenerationRecord.PutRetryKeys.class,
            // Without these, data stays longer.
            PartitionRecord.Trim.class,
            PartitionRecord.CutBatch.class,
            LedgerRecord.TrimForSpace.class,
            DeadLetterRecord.Keep.class,
            DeadLetterRecord.Drop.class,
            HeldRecord.DropBodies.class,
            PartitionRecord.ForgetProducers.class,
            ModeRecord.ForgetMembers.class,
            TransactionRecord.ForgetDecisions.class,
            TransactionRecord.DropExpired.class,
            GenerationRecord.RotateKeys.class,
            // A leader writes these again where they are needed.
            PartitionRecord.EvictGroup.class,
            PartitionRecord.Seal.class,
            TimeRecord.Retime.class,
            LedgerRecord.StartLedgers.class,
            SpillRecord.Spill.class,
            SpillRecord.SpillTails.class,
            SpillRecord.ReleaseDiscarded.class,
            TierRecord.Archived.class,
            TierRecord.KeepLocalFrom.class,
            TierRecord.DropChunks.class,
            TierRecord.ReplaceChunk.class,
            TransactionRecord.CheckTransactions.class);

    private final PartitionState state;

    /** Whether the cursor for the priority of the message at an offset has passed it. */
    private final BiPredicate<ConsumerGroup, Long> reached;

    /** Offsets below this mean the same as before the loss. */
    private final long certainEnd;

    /** This state's number for each group number in the records. */
    private final Map<Integer, Integer> groups = new HashMap<>();

    /** From which held id on the records' ids are, or are not, known to be this state's. */
    private final NavigableMap<Long, Boolean> certainIds = new TreeMap<>(Map.of(Long.MIN_VALUE, true));

    /** When the dedupe keys that were written here expire, or 0: the stored state does not show them yet. */
    private final Map<KeyHash, Long> keys;

    /** By group number: its dead letters below this are from before the loss, and are the ones that the records mean. */
    private final Map<Integer, Long> certainLetters = new HashMap<>();

    private final Set<List<Long>> resent = new HashSet<>();

    /** By this state's group number: the first message whose dead letter or retry was left out. No commit may pass it. */
    private final Map<Integer, Long> firstOwed = new HashMap<>();

    /** The group number and offset of each enclosed message that awaits its adoption. */
    private final Set<List<Long>> enclosed = new HashSet<>();

    private final List<OffsetRange> lostOffsets = new ArrayList<>();
    private int justOpened = UNKNOWN_GROUP;

    public ReplayAfterGap(PartitionState state, Map<KeyHash, Long> keys, BiPredicate<ConsumerGroup, Long> reached) {
        this.reached = reached;
        this.keys = keys;
        this.state = state;
        certainEnd = state.head.endOffset();
        state.groups.held().forEach(this::knownBeforeGap);
        state.groups.dormant().forEach(group -> knownBeforeGap(state.groups.read(group)));
    }

    private void knownBeforeGap(ConsumerGroup group) {
        groups.put(group.number(), group.number());
        certainLetters.put(group.number(), group.deadLetters().next());
    }

    /** Notes the dedupe keys of an applied record, whose effects the stored state does not show yet. */
    public static void noteKeys(PartitionState state, PartitionRecord record, long timeMs, Map<KeyHash, Long> keys) {
        if (record instanceof DedupeRecord.DropKeys r) {
            r.keys().forEach(due -> keys.put(due.key(), 0L));
        } else if (record instanceof DedupeRecord.StoreKeyed r && !state.generations.takesDedupeKeys()) {
            for (int i = 0; i < r.slots().size(); i++) {
                if (!r.slots().get(i).repeated()) {
                    keys.put(
                            KeyedMessages.keyOf(r.traits().get(i)),
                            KeyedMessage.queued(0, timeMs, r.windowMs()).forgetAtMs());
                }
            }
        }
    }

    /** An entry is missing before the next record. */
    public void gap() {
        certainIds.put(state.head.held().nextId(), false);
        justOpened = UNKNOWN_GROUP;
    }

    /** Creates or renews {@link #LOST_GROUPS}. */
    public void noteLostGroups(At at, Changes changes) {
        ConsumerGroup known = state.groups.find(LOST_GROUPS, state.head.logStart());
        int number = known == null ? state.head.nextGroup() : known.number();
        if (known == null) {
            state.apply(new PartitionRecord.OpenGroup(LOST_GROUPS), at, changes);
        }
        Optional.ofNullable(state.groups.dormant().find(number)).ifPresent(new DormancyReplay(state, changes)::wake);
        Objects.requireNonNull(state.groups.find(number, state.head.logStart()))
                .commit(CommittedOffset.NOTHING, at.timeMs(), changes);
    }

    /** The offsets that were left free for messages which are missing from their producers' sequences. */
    public List<OffsetRange> lostOffsets() {
        return List.copyOf(lostOffsets);
    }

    public void apply(PartitionRecord record, At at, Changes changes) {
        if (DROPPED.contains(record.getClass())) {
            return;
        } else if (record instanceof TakeoverRecord.Enclose r) {
            // The Adopt that follows names the same place, and pins it.
            enclosed.add(List.of((long) group(r.group()), r.offset()));
            return;
        } else if (record instanceof Adopt r) {
            adopt(r, at, changes);
            return;
        }
        if (record instanceof StoreBatch r) {
            closeSequence(r.header(), at, changes);
        } else if (record instanceof DedupeRecord.StoreKeyed r) {
            closeSequence(r.header(), at, changes);
        } else if (record instanceof DedupeRecord.SkipKeyed r) {
            missingBefore(r.producerId(), r.producerEpoch(), r.firstSequence(), at, changes);
        }
        PartitionRecord safe = ofMessages(record);
        if (safe == null) {
            safe = ofGroups(record);
        }
        if (safe instanceof PartitionRecord.CommitOffset r && r.group() == UNKNOWN_GROUP) {
            noteLostGroups(at, changes);
        } else if (safe != null) {
            state.apply(safe, at, changes);
            noteKeys(state, safe, at.timeMs(), keys);
        }
    }

    private @Nullable PartitionRecord ofMessages(PartitionRecord record) {
        if (record instanceof DedupeRecord.StoreKeyed r) {
            return withActualKeys(r);
        } else if (record instanceof DedupeRecord.DropKeys r) {
            List<Due> present = r.keys().stream()
                    .filter(due -> expiry(due.key()) == due.forgetAtMs())
                    .toList();

            return new DedupeRecord.DropKeys(present);
        } else if (record instanceof GenerationRecord.FreeKeys r) {
            return r.table() != Generations.DEDUPE || state.generations.takesDedupeKeys() ? r : dropInstead(r);
        } else if (record instanceof TimeRecord.SetTimeline r) {
            return new TimeRecord.SetTimeline(r.timeline().retiming(true));
        } else if (record instanceof HeldRecord.Own r) {
            return new HeldRecord.Own(r.user(), alignHeldIds(r.firstId()));
        } else if (record instanceof TransactionRecord.BeginTransactions r) {
            return new TransactionRecord.BeginTransactions(
                    r.group(), r.schedule(), alignHeldIds(r.firstId()), r.count());
        } else if (record instanceof TransactionRecord.EndTransactions r) {
            return new TransactionRecord.EndTransactions(
                    r.commit(), r.by(), r.ids().stream().filter(this::isCertain).toList());
        } else if (record instanceof TransactionRecord.ExpireTransactions r) {
            return new TransactionRecord.ExpireTransactions(
                    r.ids().stream().filter(this::isCertain).toList());
        } else if (record instanceof HeldRecord.Release r) {
            return new HeldRecord.Release(certain(r.ranges()));
        } else if (record instanceof HeldRecord.Forget r) {
            return new HeldRecord.Forget(certain(r.ranges()));
        }
        boolean independent = record instanceof StoreBatch
                || record instanceof DedupeRecord.SkipKeyed
                || record instanceof HeldRecord.Carry
                || record instanceof TimeRecord.Delays
                || record instanceof RestoreRecord.PauseDeadlines
                || record instanceof RestoreRecord.ResumeDeadlines
                || record instanceof RestoreRecord.RewindClassic
                || record instanceof RestoreRecord.ReuseOffsets
                || record instanceof RestoreRecord.ReuseOffsetsAgain
                || record instanceof PartitionRecord.PackKeys
                || record instanceof PartitionRecord.SkipNumbers
                || record instanceof PartitionRecord.ForgetAllProducers;
        return independent ? record : null;
    }

    /** Leaves offsets free for the producer's lost messages, so that later ones keep theirs where possible. */
    private void closeSequence(BatchHeader batch, At at, Changes changes) {
        long missing = missingBefore(batch.producerId(), batch.producerEpoch(), batch.firstSequence(), at, changes);
        if (missing > 0 && missing <= BatchHeader.MAX_COUNT && !batch.kind().isHeld()) {
            QueueEntry lost = new QueueEntry(
                    state.head.endOffset(),
                    (int) missing,
                    at.raftIndex(),
                    QueueEntry.LOST_POSITION + at.position(),
                    BatchHeader.SIZE,
                    0,
                    at.timeMs(),
                    at.timeMs(),
                    state.head.storedBytes(),
                    at.raftIndex(),
                    false);
            state.head.queued(lost, 0);
            changes.queued(lost, BatchTraits.NONE, List.of());
            lostOffsets.add(new OffsetRange(lost.baseOffset(), lost.count()));
        }
    }

    /** Also forgets a producer whose sequence does not continue, since its remembered batches must be consecutive. */
    private long missingBefore(long producer, int epoch, long sequence, At at, Changes changes) {
        if (producer == BatchHeader.NO_PRODUCER) {
            return 0;
        }
        ProducerState known = state.producers.get(producer);
        long missing = sequence - (known == null || known.epoch() != epoch ? 0 : known.nextSequence());
        if (known != null && missing != 0) {
            state.apply(new PartitionRecord.ForgetProducers(List.of(producer)), at, changes);
        }
        return missing;
    }

    private PartitionRecord withActualKeys(DedupeRecord.StoreKeyed record) {
        List<DedupeRecord.Slot> slots = new ArrayList<>(record.slots());
        for (int i = 0; i < slots.size(); i++) {
            if (!slots.get(i).repeated()) {
                KeyHash key = KeyedMessages.keyOf(record.traits().get(i));
                slots.set(i, new DedupeRecord.Slot(false, expiry(key)));
            }
        }
        return new DedupeRecord.StoreKeyed(record.header(), record.traits(), record.index(), record.windowMs(), slots);
    }

    /** The table of generations was opened in or after the gap, so here the keys were stored as below feature level 4. */
    private PartitionRecord dropInstead(GenerationRecord.FreeKeys record) {
        return new DedupeRecord.DropKeys(record.keys().stream()
                .map(key -> new Due(key, expiry(key)))
                .filter(due -> due.forgetAtMs() != 0)
                .toList());
    }

    private long expiry(KeyHash key) {
        KeyedMessage stored = state.keyed.table().find(key);
        return keys.getOrDefault(key, stored == null ? 0 : stored.forgetAtMs());
    }

    /** A record names the next held id; returns the one that this state will give. */
    private long alignHeldIds(long named) {
        long next = state.head.held().nextId();
        certainIds.tailMap(named, true).clear();
        certainIds.put(named, named >= next);
        state.head.held().skipIds(Math.max(0, named - next));
        return Math.max(named, next);
    }

    private boolean isCertain(long heldId) {
        return Objects.requireNonNull(certainIds.floorEntry(heldId)).getValue();
    }

    private List<HeldRecord.Range> certain(List<HeldRecord.Range> ranges) {
        return ranges.stream().filter(range -> isCertain(range.first())).toList();
    }

    /** Groups still begin and are reset, or they would later begin at the end of the queue. None gets beyond the certain end. */
    private @Nullable PartitionRecord ofGroups(PartitionRecord record) {
        if (record instanceof PartitionRecord.OpenGroup r) {
            return open(r.name()) ? r : null;
        } else if (record instanceof PartitionRecord.StartShared r) {
            return new PartitionRecord.StartShared(group(r.group()), limited(r.offset()));
        } else if (record instanceof PartitionRecord.RaiseSubscription r) {
            return new PartitionRecord.RaiseSubscription(group(r.group()), r.version());
        } else if (record instanceof PartitionRecord.DeleteGroup r) {
            return new PartitionRecord.DeleteGroup(Objects.requireNonNullElse(groups.remove(r.group()), UNKNOWN_GROUP));
        } else if (record instanceof PartitionRecord.CommitOffset r) {
            CommittedOffset was = r.committed();
            int group = group(r.group());
            long offset = Math.min(limited(was.offset()), Math.max(state.head.logStart(), firstOwed(group)));
            return new PartitionRecord.CommitOffset(group, was.at(offset));
        } else if (record instanceof TakeoverRecord.ToLeases r) {
            return new TakeoverRecord.ToLeases(group(r.group()));
        } else if (record instanceof TakeoverRecord.ToOffsets r) {
            ConsumerGroup group = find(group(r.group()));
            return group == null || isOwedBehindCursor(group) ? null : new TakeoverRecord.ToOffsets(group.number());
        } else if (record instanceof ModeRecord.Acquire r) {
            return new ModeRecord.Acquire(group(r.group()), r.epoch());
        } else if (record instanceof ModeRecord.PutMember r) {
            MemberOffset was = r.offset();
            return group(r.group()) == UNKNOWN_GROUP
                    ? null
                    : new ModeRecord.PutMember(
                            group(r.group()),
                            r.member(),
                            new MemberOffset(limited(was.offset()), was.resets(), was.lastMs(), was.metadata()));
        } else if (record instanceof ModeRecord.ResetMembers r) {
            return group(r.group()) == UNKNOWN_GROUP
                    ? null
                    : new ModeRecord.ResetMembers(group(r.group()), limited(r.offset()));
        } else if (record instanceof ModeRecord.PutGroup r) {
            return DeadLetterNames.isReader(r.name())
                    ? null
                    : new ModeRecord.PutGroup(r.name(), r.version(), limited(r.picture()));
        }
        return record instanceof LiteRecord r ? ofLite(r) : ofRedeliveries(record);
    }

    /** The next leader completes the index, and the members' next complete sets restore lost subscriptions. */
    private @Nullable PartitionRecord ofLite(LiteRecord record) {
        if (record instanceof LiteRecord.StartLite) {
            return new LiteRecord.StartLite(List.of());
        } else if (record instanceof LiteRecord.OpenLite r) {
            return new LiteRecord.OpenLite(group(r.group()));
        } else if (record instanceof LiteRecord.SubscribeLite r) {
            return new LiteRecord.SubscribeLite(group(r.group()), r.member(), r.name(), r.change());
        } else if (record instanceof LiteRecord.MoveLite r) {
            return state.lite.index.isComplete()
                    ? new LiteRecord.MoveLite(group(r.group()), r.lane(), limited(r.offset()))
                    : null;
        }
        throw noReplayFor(record);
    }

    /** A message that the group finished only after the loss needs none: here it is still owed. */
    private @Nullable PartitionRecord ofRedeliveries(PartitionRecord record) {
        if (record instanceof DeadLetterRecord.Resend r) {
            List<Letter> letters = r.letters().stream()
                    .filter(letter -> isFinished(r.group(), letter.offset()) && take(r.group(), letter))
                    .toList();
            return letters.isEmpty() ? null : new DeadLetterRecord.Resend(r.group(), letters);
        } else if (record instanceof StoryRecord.Redeliver r) {
            Letter letter = r.letter();
            int group = group(r.group());
            boolean needed = isFinished(group, r.offset())
                    && (letter == null ? r.offset() >= state.head.logStart() : take(r.group(), letter));
            return needed ? new StoryRecord.Redeliver(group, r.id(), r.offset(), letter) : null;
        } else if (record instanceof DeadLetterRecord.Bury r) {
            r.deaths()
                    .forEach(death ->
                            firstOwed.merge(group(r.group()), death.kept().first(), Math::min));
            return null;
        }
        throw noReplayFor(record);
    }

    /** Ignoring such a record would commit it without its effect. */
    private static IllegalStateException noReplayFor(PartitionRecord record) {
        return new IllegalStateException(
                "replay has no branch for " + record.getClass().getName());
    }

    /** The position in the retry or dead-letter topic is in another partition, and stays past the copy. So nobody adopts it again. */
    private void adopt(Adopt record, At at, Changes changes) {
        int number = group(record.group());
        ConsumerGroup group = find(number);
        if (group == null) {
            return;
        }
        long offset = record.place().first();
        long start = state.head.logStart();
        if (state.positionOf(group) < 0) {
            state.apply(
                    new PartitionRecord.CommitOffset(
                            number, group.committedOrNothing().at(start)),
                    at,
                    changes);
        }
        if (enclosed.remove(List.of((long) number, offset)) && offset >= start && offset < state.head.endOffset()) {
            // The trim was left out, so a retry reads the queue. The offset may be borrowed from another message.
            state.apply(new Adopt(number, record.id(), record.place(), record.attempts(), true), at, changes);
            if (record.dead()) {
                return;
            }
        }
        if (hasPassed(Objects.requireNonNull(find(number)), offset)) {
            state.apply(new Adopt(number, record.id(), record.place(), record.attempts(), record.dead()), at, changes);
            return;
        }
        firstOwed.merge(number, offset, Math::min);
        if (offset < start) {
            // It replaces an enclosed message whose ack was left out.
            state.apply(new DeadLetterRecord.Keep(number, List.of(record.place())), at, changes);
        }
    }

    private long firstOwed(int group) {
        return firstOwed.getOrDefault(group, Long.MAX_VALUE);
    }

    private boolean isOwedBehindCursor(ConsumerGroup group) {
        long first = firstOwed(group.number());
        return first < group.cursor()
                && !group.outstanding().within(first, group.cursor(), 1).isEmpty();
    }

    private boolean isFinished(int number, long offset) {
        ConsumerGroup group = find(number);
        return group != null && group.cursor() != ConsumerGroup.NOT_STARTED && hasPassed(group, offset);
    }

    /** Whether the group would not get the message again. */
    private boolean hasPassed(ConsumerGroup group, long offset) {
        boolean behind = offset < state.head.logStart()
                || (group.cursor() == ConsumerGroup.NOT_STARTED
                        ? offset < group.committedOrNothing().offset()
                        : reached.test(group, offset));
        return behind && group.outstanding().within(offset, offset + 1).isEmpty();
    }

    private @Nullable ConsumerGroup find(int number) {
        return state.groups.find(number, state.head.logStart());
    }

    private boolean take(int group, Letter letter) {
        return letter.number() < certainLetters.getOrDefault(group, 0L)
                && resent.add(List.of((long) group, letter.number()));
    }

    /** Returns whether the group is to be created. A reader of dead letters is not: it begins with the first one anyway. */
    private boolean open(String name) {
        ConsumerGroup known = state.groups.find(name, state.head.logStart());
        boolean reader = DeadLetterNames.isReader(name);
        justOpened = reader ? UNKNOWN_GROUP : known == null ? state.head.nextGroup() : known.number();
        return !reader && known == null;
    }

    /** A group is opened by the request that first names its number. */
    private int group(int named) {
        int number = groups.computeIfAbsent(named, first -> justOpened);
        justOpened = UNKNOWN_GROUP;
        return number;
    }

    private long limited(long offset) {
        return Math.min(offset, certainEnd);
    }

    private GroupPicture limited(GroupPicture picture) {
        return new GroupPicture(
                picture.cursors().stream().map(this::limited).toList(),
                picture.runs().stream()
                        .filter(run -> run.first() < certainEnd)
                        .map(run -> run.part(run.first(), certainEnd))
                        .toList(),
                limited(picture.committed()));
    }
}
