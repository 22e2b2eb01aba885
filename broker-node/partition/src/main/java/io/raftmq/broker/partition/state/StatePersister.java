package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.ByteSink;
import io.raftmq.broker.partition.format.ClaimCodec;
import io.raftmq.broker.partition.format.DedupeCodec;
import io.raftmq.broker.partition.format.DedupeRecord.DropKeys;
import io.raftmq.broker.partition.format.StateKeys;
import io.raftmq.broker.partition.format.StateValues;
import io.raftmq.broker.partition.format.layout.DeadLetterLayout;
import io.raftmq.broker.partition.format.layout.HeldKeys;
import io.raftmq.broker.partition.format.layout.KeyTableLayout;
import io.raftmq.broker.partition.format.layout.MemberState;
import io.raftmq.broker.partition.format.layout.StoryLayout;
import io.raftmq.broker.partition.format.layout.TransactionValues;
import io.raftmq.broker.partition.model.ProducerState;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.broadcast.MemberChanges;
import io.raftmq.broker.partition.model.broadcast.MemberOffset;
import io.raftmq.broker.partition.model.claim.KeyClaim;
import io.raftmq.broker.partition.model.deadletter.DeadLetter;
import io.raftmq.broker.partition.model.dedupe.KeyedMessage;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.Kept;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.model.keyed.Due;
import io.raftmq.broker.partition.model.keyed.KeyHash;
import io.raftmq.broker.partition.model.story.Beginning;
import io.raftmq.broker.partition.model.story.Event;
import io.raftmq.broker.partition.model.story.LastFailure;
import io.raftmq.broker.partition.model.story.RedeliveryId;
import io.raftmq.broker.partition.model.story.TimerEnd;
import io.raftmq.broker.partition.model.transaction.Decided;
import io.raftmq.broker.partition.model.transaction.OpenTransaction;
import io.raftmq.client.wire.BatchIndex;
import io.raftmq.client.wire.BatchTraits;
import io.raftmq.store.StateWriter;
import java.util.List;

/** Writes each change to the partition's key-value state, and each stored batch to the queue's tail in memory. */
public final class StatePersister implements Changes {
    private final StateWriter out;
    private final PartitionState state;
    /** For claims and runs, of which one entry may change hundreds, many of them more than once. */
    private final LastWrites buffered;

    private final QueueIndex queue;
    private final Checkpoints checkpoints;
    private final MemberChanges members;

    public StatePersister(StateWriter out, PartitionState state, QueueIndex queue, Checkpoints checkpoints) {
        this.state = state;
        this.checkpoints = checkpoints;
        this.out = out;
        buffered = new LastWrites(out);
        this.queue = queue;
        members = MemberState.into(out);
    }

    /** The last write of an entry. */
    public void head(PartitionHead head) {
        state.generations.flush();
        state.heldTables.flush();
        buffered.flush();
        state.claims.flush(out);
        state.ledgers.flush(out);
        state.lite.flush();
        out.put(StateKeys.head(), head.encode());
    }

    @Override
    public void queued(QueueEntry entry, BatchTraits traits, List<BatchIndex.Entry> hashes) {
        put(entry, traits);
        queue.stored(entry, traits);
        KeyIndex.queued(entry, hashes, state, out);
        state.lite.queued(entry, traits);
    }

    @Override
    public void batchCut(QueueEntry rest, BatchTraits traits) {
        put(rest, traits);
        queue.forgetTail();
    }

    private void put(QueueEntry entry, BatchTraits traits) {
        out.put(StateKeys.queue(entry.baseOffset()), StateValues.queueEntry(entry));
        if (entry.hasTraits()) {
            out.put(StateKeys.traits(entry.baseOffset()), traits.encode());
            queue.priorities().queued(entry, traits, state.overlay);
        }
    }

    @Override
    public void keyPut(KeyHash key, KeyedMessage message, long replacedMs) {
        KeyTableLayout.DEDUPE.put(out, key, replacedMs, message.forgetAtMs(), DedupeCodec.value(message));
    }

    @Override
    public void keysDropped(DropKeys drop) {
        drop.keys().forEach(gone -> KeyTableLayout.DEDUPE.remove(out, gone));
    }

    @Override
    public void keysCounted(long keys) {
        KeyTableLayout.DEDUPE.count(out, new ByteSink(8).varint(keys).toArray());
    }

    @Override
    public void claimPut(KeyHash key, KeyClaim claim, long replacedMs) {
        KeyTableLayout.CLAIMS.put(buffered, key, replacedMs, claim.forgetAtMs(), ClaimCodec.value(claim));
    }

    @Override
    public void claimDropped(Due gone) {
        KeyTableLayout.CLAIMS.remove(buffered, gone);
    }

    @Override
    public void trimmed(long logStart) {
        KeyIndex.trim(logStart, state, out);
        out.deleteRange(StateKeys.queue(0), StateKeys.queue(logStart));
        out.deleteRange(StateKeys.traits(0), StateKeys.traits(logStart));
        queue.priorities().trimmed(logStart, out);
    }

    @Override
    public void producerPut(ProducerState producer) {
        out.put(StateKeys.producer(producer.id()), StateValues.producer(producer));
    }

    @Override
    public void producerRemoved(long id) {
        out.delete(StateKeys.producer(id));
    }

    @Override
    public void headChanged(ConsumerGroup group) {
        out.put(StateKeys.group(group.number()), StateValues.group(group));
    }

    @Override
    public void committedChanged(ConsumerGroup group) {
        CommittedOffset committed = group.committed();
        if (committed != null) {
            out.put(StateKeys.committed(group.number()), StateValues.committed(committed, group.committedMs()));
        }
    }

    @Override
    public void priorityCursorsChanged(ConsumerGroup group) {
        if (group.cursor() == ConsumerGroup.NOT_STARTED) {
            out.delete(StateKeys.priorityCursors(group.number()));
        } else {
            out.put(StateKeys.priorityCursors(group.number()), StateValues.priorityCursors(group));
        }
    }

    @Override
    public void runPut(ConsumerGroup group, Run run) {
        buffered.put(StateKeys.run(group.number(), run.first()), StateValues.run(run));
    }

    @Override
    public void laneChanged(ConsumerGroup group, long lane) {
        state.lite.changed(group, lane);
    }

    @Override
    public void runRemoved(ConsumerGroup group, long first) {
        buffered.delete(StateKeys.run(group.number(), first));
    }

    @Override
    public void memberPut(int group, String member, MemberOffset offset) {
        members.memberPut(group, member, offset);
    }

    @Override
    public void memberRemoved(int group, String member) {
        members.memberRemoved(group, member);
    }

    @Override
    public void membersRemoved(int group) {
        members.membersRemoved(group);
    }

    @Override
    public void transactionPut(OpenTransaction transaction) {
        out.put(TransactionValues.openKey(transaction.id()), TransactionValues.open(transaction));
    }

    @Override
    public void transactionDecided(long id, Decided decided) {
        out.delete(TransactionValues.openKey(id));
        out.put(TransactionValues.decidedKey(id), TransactionValues.decided(decided));
    }

    @Override
    public void decisionsForgotten(long belowId) {
        out.deleteRange(TransactionValues.decidedKey(0), TransactionValues.decidedKey(belowId));
        out.deleteRange(HeldKeys.forgotten(0), HeldKeys.forgotten(belowId));
        out.put(TransactionValues.forgottenKey(), TransactionValues.forgotten(belowId));
        StoryLayout.forgetTimerEnds(out, belowId);
    }

    @Override
    public void letterPut(ConsumerGroup group, DeadLetter letter) {
        DeadLetterLayout.put(out, group, letter);
    }

    @Override
    public void letterRemoved(ConsumerGroup group, long number, long offset) {
        DeadLetterLayout.remove(out, group, number, offset);
    }

    @Override
    public void lettersCounted(ConsumerGroup group) {
        DeadLetterLayout.count(out, group);
    }

    @Override
    public void keptPut(ConsumerGroup group, Kept part) {
        DeadLetterLayout.put(out, group, part);
    }

    @Override
    public void keptRemoved(ConsumerGroup group, long first) {
        DeadLetterLayout.removeKept(out, group, first);
    }

    @Override
    public void memberNamed(int number, String name) {
        StoryLayout.putMember(out, number, name);
    }

    @Override
    public void redelivered(long sequence, RedeliveryId id) {
        StoryLayout.put(out, sequence, id);
    }

    @Override
    public void told(long number, ConsumerGroup group, Event event) {
        PartitionHead head = state.head;
        // Ledgers begin at feature level 4. Until then replay must store what 0.2.0 stores.
        long retainedBytes = head.keepsLedgers() ? head.storedBytes() - head.trimmedBytes() : 0;
        StoryLayout.put(out, number, group, event, retainedBytes);
    }

    @Override
    public void failurePut(ConsumerGroup group, long offset, LastFailure failure) {
        StoryLayout.put(out, group, offset, failure);
    }

    @Override
    public void failuresForgotten(ConsumerGroup group, long from, long to) {
        StoryLayout.forgetFailures(out, group, from, to);
    }

    @Override
    public void begun(ConsumerGroup group, Beginning beginning) {
        StoryLayout.put(out, group, beginning);
    }

    @Override
    public void timerEnded(TimerEnd end) {
        StoryLayout.put(out, end);
    }

    @Override
    public void groupRemoved(ConsumerGroup group) {
        DeadLetterLayout.removeAll(out, group);
        StoryLayout.removeAll(out, group);
        out.delete(StateKeys.group(group.number()));
        checkpoints.removed(group.number(), out);
        out.delete(StateKeys.committed(group.number()));
        out.delete(StateKeys.priorityCursors(group.number()));
        buffered.deleteRange(StateKeys.run(group.number(), 0), StateKeys.run(group.number() + 1, 0));
    }

    @Override
    public void groupEvicted(ConsumerGroup group) {
        checkpoints.evicted(group, state.head.groupTimeMs(), out);
    }

    @Override
    public void groupWoken(ConsumerGroup group) {
        headChanged(group);
        committedChanged(group);
        checkpoints.woken(group, state.head.groupTimeMs(), out);
    }
}
