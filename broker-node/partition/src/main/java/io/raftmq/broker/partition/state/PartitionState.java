package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.ClaimRecord;
import io.raftmq.broker.partition.format.DeadLetterRecord;
import io.raftmq.broker.partition.format.DedupeRecord;
import io.raftmq.broker.partition.format.DedupeRecord.SkipKeyed;
import io.raftmq.broker.partition.format.GenerationRecord;
import io.raftmq.broker.partition.format.HeldRecord;
import io.raftmq.broker.partition.format.LaneRecord.Advance;
import io.raftmq.broker.partition.format.LaneRecord.DeferAck;
import io.raftmq.broker.partition.format.LaneRecord.Expire;
import io.raftmq.broker.partition.format.LedgerRecord;
import io.raftmq.broker.partition.format.LiteRecord;
import io.raftmq.broker.partition.format.ModeRecord;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.format.PartitionRecord.Ack;
import io.raftmq.broker.partition.format.PartitionRecord.ChangeVisibility;
import io.raftmq.broker.partition.format.PartitionRecord.CommitOffset;
import io.raftmq.broker.partition.format.PartitionRecord.DeleteGroup;
import io.raftmq.broker.partition.format.PartitionRecord.Fail;
import io.raftmq.broker.partition.format.PartitionRecord.ForgetProducers;
import io.raftmq.broker.partition.format.PartitionRecord.Lease;
import io.raftmq.broker.partition.format.PartitionRecord.OpenGroup;
import io.raftmq.broker.partition.format.PartitionRecord.RaiseSubscription;
import io.raftmq.broker.partition.format.PartitionRecord.SkipLeases;
import io.raftmq.broker.partition.format.PartitionRecord.StartShared;
import io.raftmq.broker.partition.format.PartitionRecord.StoreBatch;
import io.raftmq.broker.partition.format.PartitionRecord.Trim;
import io.raftmq.broker.partition.format.RestoreRecord;
import io.raftmq.broker.partition.format.SpillRecord.ReleaseDiscarded;
import io.raftmq.broker.partition.format.SpillRecord.Spill;
import io.raftmq.broker.partition.format.SpillRecord.SpillTails;
import io.raftmq.broker.partition.format.StoryRecord;
import io.raftmq.broker.partition.format.TakeoverRecord;
import io.raftmq.broker.partition.format.TierRecord;
import io.raftmq.broker.partition.format.TimeRecord;
import io.raftmq.broker.partition.format.TransactionRecord;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.ProducerState;
import io.raftmq.broker.partition.model.ProducerState.Stored;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.broadcast.MemberOffsets;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.LeaseId;
import io.raftmq.broker.partition.model.held.BodyId;
import io.raftmq.broker.partition.model.held.HeldMessages;
import io.raftmq.broker.partition.model.story.Beginning;
import io.raftmq.broker.partition.model.story.Members;
import io.raftmq.broker.partition.model.story.Redeliveries;
import io.raftmq.broker.partition.model.timer.DueWindow;
import io.raftmq.broker.partition.model.transaction.AppliedTransactions;
import io.raftmq.broker.partition.model.transaction.ProposedTransactions;
import io.raftmq.broker.partition.model.transaction.Transactions;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.BatchIndex;
import io.raftmq.client.wire.BatchTraits;
import org.jspecify.annotations.Nullable;

/**
 * A partition's state in memory, and what each record does to it. Two of the kind exist on a leader: the applied one, and
 * the leader's, which runs ahead by what is in flight ({@link #ahead}); the same records do the same to both.
 */
public final class PartitionState {
    /** Where and when the record being applied lies. The leader's view does not know the Raft index yet and says 0. */
    public record At(long raftIndex, long term, long timeMs, int position, int length) {}

    public final Producers producers;
    public final Groups groups;
    public final MemberOffsets members;
    public final PartitionHead head;
    /** Shared by all rooms whose state is not in memory. */
    public final StateOverlay overlay;

    public final HeldTables heldTables;
    public final SpillRows spillRows;
    public final LiteState lite;
    public final Claims claims;
    public final KeyedMessages keyed;
    public final KeyGenerations generations;
    public final HeldMessages held;
    public final Transactions transactions;
    public final ExpiredTransactions expiredTransactions;
    private @Nullable DueWindow timers;
    public final Members memberNames;
    public final Redeliveries redeliveries;
    public final Ledgers ledgers = new Ledgers();
    private final Storyteller story;
    final DeadLetters deadLetters;
    private final LeaseReplay leases;

    PartitionState(
            PartitionHead head,
            Producers producers,
            Groups groups,
            MemberOffsets members,
            StateOverlay overlay,
            Transactions transactions,
            Claims claims,
            KeyedMessages keyed,
            Members memberNames,
            Redeliveries redeliveries,
            LaneTree laneTree) {
        this.memberNames = memberNames;
        this.redeliveries = redeliveries;
        this.members = members;
        this.claims = claims;
        this.keyed = keyed;
        generations = new KeyGenerations(overlay);
        this.head = head;
        this.producers = producers;
        this.groups = groups;
        spillRows = groups.spillRows;
        lite = new LiteState(overlay, head, groups, laneTree);
        this.overlay = overlay;
        this.heldTables = new HeldTables(overlay);
        this.held = new HeldMessages(heldTables, head.held());
        this.transactions = transactions;
        expiredTransactions = new ExpiredTransactions(overlay);
        story = new Storyteller(head);
        deadLetters = new DeadLetters(this, story);
        leases = new LeaseReplay(this, deadLetters, story);
    }

    /** The state as it will be once everything proposed on top of {@code applied} is applied; nothing yet. */
    public static PartitionState ahead(PartitionState applied, PartitionLimits limits) {
        StateOverlay overlay = applied.overlay.ahead();
        PartitionState ahead = new PartitionState(
                applied.head.copy(),
                new Producers.Proposed(applied.producers),
                new Groups(applied.groups, overlay),
                applied.members.ahead(),
                overlay,
                new ProposedTransactions(applied.transactions),
                applied.claims.ahead(),
                applied.keyed.ahead(),
                applied.memberNames.copy(),
                applied.redeliveries.copy(),
                applied.lite.index.tree);
        DueWindow timers = new DueWindow(ahead.heldTables, limits.held().timersInMemory());
        ahead.heldTables.watch(timers);
        ahead.timers = timers;
        ahead.generations.startFrom(applied.generations);
        ahead.expiredTransactions.startFrom(applied.expiredTransactions);
        return ahead;
    }

    /** The next timers; only of a leader's view. */
    public DueWindow timers() {
        if (timers == null) {
            throw new IllegalStateException("only leaders watch timers");
        }
        return timers;
    }

    /** The transactions; only of the applied state. */
    public AppliedTransactions appliedTransactions() {
        if (transactions instanceof AppliedTransactions own) {
            return own;
        }
        throw new IllegalStateException("a leader's view holds only uncommitted changes");
    }

    /** Of a leader's view: what is applied to it from now on belongs to that entry. */
    public void entry(long ordinal) {
        overlay.entry(ordinal);
        groups.entry(ordinal);
        if (producers instanceof Producers.Proposed ahead) {
            ahead.entry(ordinal);
        }
        if (transactions instanceof ProposedTransactions ahead) {
            ahead.entry(ordinal);
        }
        claims.entryOpened(ordinal);
        keyed.entryOpened(ordinal);
    }

    /** Of a leader's view: the entry is applied, so what it did is found in the applied state. */
    public void applied(long ordinal) {
        overlay.applied(ordinal);
        groups.applied(ordinal);
        if (producers instanceof Producers.Proposed ahead) {
            ahead.applied(ordinal);
        }
        if (transactions instanceof ProposedTransactions ahead) {
            ahead.applied(ordinal);
        }
        claims.entryApplied(ordinal);
        keyed.entryApplied(ordinal);
    }

    /** Of a leader's view: frees its copies of dormant groups. Not during a decision, which may hold one. */
    public void dropGroupCopies() {
        groups.dropCopies();
        members.retainCopies(groups::hides);
    }

    /** The lease id that the next Lease record in {@code term} gives. */
    long nextLease(long term) {
        return LeaseId.of(term, head.leasesIn(term));
    }

    /** The group's cursor, committed offset or slowest member's offset; -1 if it has not started here. */
    public long positionOf(ConsumerGroup group) {
        if (group.cursor() != ConsumerGroup.NOT_STARTED) {
            return group.cursor();
        }
        CommittedOffset committed = group.committed();
        return committed != null ? committed.offset() : members.slowest(group.number());
    }

    public void apply(PartitionRecord record, At at, Changes changes) {
        if (groups.isView() || groups.dormant().size() == 0) {
            countAndChange(record, at, changes);
            return;
        }
        DormancyReplay dormancy = new DormancyReplay(this, changes);
        dormancy.before(record, at.timeMs());
        groups.wakeWith(dormancy);
        try {
            countAndChange(record, at, changes);
        } finally {
            groups.wakeWith(null);
        }
    }

    private void countAndChange(PartitionRecord record, At at, Changes changes) {
        if (changes != Changes.NONE && (head.keepsLedgers() || record instanceof LedgerRecord.StartLedgers)) {
            new LedgerReplay(this).apply(record, at.timeMs(), () -> change(record, at, changes));
        } else {
            change(record, at, changes);
        }
    }

    private void change(PartitionRecord record, At at, Changes changes) {
        switch (record) {
            case StoreBatch r -> store(r, at, changes);
            case Lease r -> leases.lease(r, at, changes);
            case Advance r -> leases.advance(r, at, changes);
            case DeferAck r -> leases.deferAck(r, changes);
            case Expire r -> leases.expire(r, at, changes);
            case HeldRecord r -> HeldReplay.apply(r, this, at, changes);
            case Ack r -> leases.ack(r, at, changes);
            case ChangeVisibility r -> leases.change(r, at, changes);
            case Fail r -> leases.fail(r, at, changes);
            case Spill r -> leases.spill(r, changes);
            case SpillTails r -> leases.spillTails(r, changes);
            case ReleaseDiscarded r -> deadLetters.releaseDiscarded(r.places());
            case LiteRecord r -> new LiteReplay(this).apply(r, at, changes);
            case StoryRecord r -> new StoryReplay(this, deadLetters, story).apply(r, at, changes);
            case CommitOffset r -> commit(r, at, changes);
            case OpenGroup r -> open(r, at, changes);
            case StartShared r -> start(r, at, changes);
            case RaiseSubscription r -> raise(r, changes);
            case SkipLeases r -> head.skipLeases(at.term(), r.count());
            case PartitionRecord.SkipNumbers r -> skipNumbers(r.count(), changes);
            case PartitionRecord.PackKeys _ -> head.packKeys();
            case DeleteGroup r -> delete(r, changes);
            case PartitionRecord.Seal _ -> head.seal();
            case PartitionRecord.EvictGroup r -> {
                if (!groups.isView()) {
                    new DormancyReplay(this, changes).evict(r.group());
                }
            }
            case Trim r -> trim(r, changes);
            case PartitionRecord.CutBatch r -> changes.batchCut(r.rest(), r.traits());
            case PartitionRecord.ForgetAllProducers _ ->
                forget(new ForgetProducers(producers.idleSince(Long.MAX_VALUE, producers.size())), changes);
            case ForgetProducers r -> forget(r, changes);
            case TimeRecord.SetTimeline r -> head.timeline(r.timeline());
            case TimeRecord.Delays r -> held.delay(r.delaysMs());
            case TimeRecord.Retime r -> r.timers().forEach(timer -> held.retime(timer.first(), timer.dueMs()));
            case TierRecord r -> TierReplay.apply(r, this, at.timeMs());
            case RestoreRecord r -> RestoreReplay.apply(r, this, at, changes);
            case TakeoverRecord r -> new TakeoverReplay(this, story).apply(r, at, changes);
            case ModeRecord r -> ModeReplay.apply(r, this, at, changes);
            case TransactionRecord r -> TransactionReplay.apply(r, this, at, changes);
            case DeadLetterRecord r -> deadLetters.apply(r, at, changes);
            case ClaimRecord r -> claims.apply(r, changes);
            case GenerationRecord r -> generations.apply(r, claims, head.timeline(), at.timeMs(), changes);
            case DedupeRecord r -> new KeyedStore(this).apply(r, at, changes);
            case LedgerRecord.StartLedgers _ -> head.keepLedgers();
            case LedgerRecord.Dismiss r -> leases.dismiss(r, at, changes);
            case LedgerRecord.TrimForSpace r -> trim(r.trim(), changes);
            case LedgerRecord.Mark _ -> {}
        }
    }

    private void store(StoreBatch record, At at, Changes changes) {
        BatchHeader batch = record.header();
        boolean isHeld = batch.kind().isHeld();
        long first =
                isHeld ? hold(batch, record.traits(), record.index(), at, at.length()) : enqueue(record, at, changes);
        produced(batch, first, isHeld, isHeld ? batch.count() : 0, at, changes);
    }

    /**
     * The batch counts in its producer's sequence; its first message got this offset, or held id, and {@code unqueued} of its
     * messages are not in the queue (yet).
     */
    void produced(BatchHeader batch, long first, boolean isHeld, int unqueued, At at, Changes changes) {
        if (batch.producerId() != BatchHeader.NO_PRODUCER) {
            Stored where = new Stored(batch.firstSequence(), batch.count(), first, isHeld, at.timeMs());
            produced(batch.producerId(), batch.producerEpoch(), where, unqueued, changes);
        }
    }

    /** Messages count in their producer's sequence and are not stored. */
    void skipped(SkipKeyed skip, At at, Changes changes) {
        Stored nowhere = new Stored(skip.firstSequence(), skip.count(), head.endOffset(), false, at.timeMs());
        produced(skip.producerId(), skip.producerEpoch(), nowhere, skip.count(), changes);
    }

    private void produced(long id, int epoch, Stored batch, int unqueued, Changes changes) {
        ProducerState after = ProducerState.after(producers.get(id), id, epoch, batch, unqueued);
        producers.put(after);
        changes.producerPut(after);
    }

    /** Holds the messages of a batch of {@code length} bytes; answers the first one's id. */
    long hold(BatchHeader batch, BatchTraits traits, BatchIndex index, At at, int length) {
        BodyId body = new BodyId(at.raftIndex(), at.position());
        return held.hold(
                batch,
                traits,
                index,
                body,
                length,
                at.timeMs(),
                at.timeMs() + head.timeline().offsetMs());
    }

    private long enqueue(StoreBatch record, At at, Changes changes) {
        BatchHeader batch = record.header();
        QueueEntry entry = new QueueEntry(
                head.endOffset(),
                batch.count(),
                at.raftIndex(),
                at.position(),
                at.length(),
                0,
                at.timeMs(),
                batch.maxBornMs(),
                head.storedBytes(),
                at.raftIndex(),
                record.index().tags(),
                !record.traits().isNone());
        head.queued(entry, at.length());
        changes.queued(entry, record.traits(), record.index().hashes());
        return entry.baseOffset();
    }

    private void open(OpenGroup record, At at, Changes changes) {
        ConsumerGroup group = new ConsumerGroup(head.nextGroup(), record.name(), nextLease(at.term()));
        head.group();
        groups.add(group);
        changes.headChanged(group);
    }

    private void start(StartShared record, At at, Changes changes) {
        ConsumerGroup group = groups.find(record.group(), head.logStart());
        if (group != null) {
            group.startAt(record.offset(), nextLease(at.term()), changes);
            changes.begun(group, new Beginning(record.offset(), at.timeMs()));
            changes.failuresForgotten(group, 0, Long.MAX_VALUE);
            deadLetters.releaseAll(group, changes);
        }
    }

    private void raise(RaiseSubscription record, Changes changes) {
        ConsumerGroup group = groups.find(record.group(), head.logStart());
        if (group != null) {
            group.raiseSubscription(record.version(), changes);
        }
    }

    private void commit(CommitOffset record, At at, Changes changes) {
        ConsumerGroup group = groups.find(record.group(), head.logStart());
        if (group != null) {
            group.commit(record.committed(), at.timeMs(), changes);
        }
    }

    private void delete(DeleteGroup record, Changes changes) {
        ConsumerGroup group = groups.find(record.group(), head.logStart());
        if (group != null) {
            // The letters of a group of the same name are numbered anew, so who read the old ones begins anew too.
            groups.readersOf(group.name(), head.logStart()).forEach(reader -> remove(reader, changes));
            remove(group, changes);
        }
    }

    private void remove(ConsumerGroup group, Changes changes) {
        group.spilled().clear();
        spillRows.removeCounts(group.number());
        deadLetters.releaseAll(group, changes);
        new LiteReplay(this).removeGroup(group);
        groups.remove(group);
        ledgers.remove(group);
        members.removeAll(group.number(), changes);
        changes.groupRemoved(group);
    }

    private void trim(Trim record, Changes changes) {
        new LiteReplay(this).trim(record.logStart());
        head.trim(record);
        changes.trimmed(head.logStart());
        for (ConsumerGroup group : groups.held()) {
            if (!DeadLetterNames.isReader(group.name())) {
                group.clipTo(head.logStart(), changes);
            }
        }
    }

    private void skipNumbers(long count, Changes changes) {
        head.held().skipIds(count);
        claims.skipTokens(count);
        for (ConsumerGroup group : groups.held()) {
            CommittedOffset committed = group.committed();
            if (committed != null && committed.offset() != CommittedOffset.NONE) {
                group.commit(committed.skippingResets(count), group.committedMs(), changes);
            }
        }
    }

    private void forget(ForgetProducers record, Changes changes) {
        for (long id : record.ids()) {
            producers.remove(id);
            changes.producerRemoved(id);
        }
    }
}
