package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.DeadLetterRecord;
import io.raftmq.broker.partition.format.DeadLetterRecord.Bury;
import io.raftmq.broker.partition.format.DeadLetterRecord.Death;
import io.raftmq.broker.partition.format.DeadLetterRecord.Drop;
import io.raftmq.broker.partition.format.DeadLetterRecord.Keep;
import io.raftmq.broker.partition.format.DeadLetterRecord.Letter;
import io.raftmq.broker.partition.format.DeadLetterRecord.Resend;
import io.raftmq.broker.partition.model.deadletter.DeadLetter;
import io.raftmq.broker.partition.model.deadletter.DeadReason;
import io.raftmq.broker.partition.model.deadletter.StoredAt;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.Kept;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.held.BodyId;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.state.PartitionState.At;
import java.util.ArrayList;
import java.util.List;

/** What the records of dead letter queues do to a partition's state. Each does the same on every replica. */
final class DeadLetters {
    private final PartitionState state;
    private final Storyteller story;

    DeadLetters(PartitionState state, Storyteller story) {
        this.state = state;
        this.story = story;
    }

    void apply(DeadLetterRecord record, At at, Changes changes) {
        switch (record) {
            case Bury r -> bury(r, at, changes);
            case Keep r -> keep(r, changes);
            case Resend r -> resend(r, at, changes);
            case Drop r -> drop(r, at, changes);
        }
    }

    /** These messages of the group are done with: their places need not be remembered any more. */
    void release(ConsumerGroup group, List<OffsetRange> ranges, Changes changes) {
        for (OffsetRange range : ranges) {
            release(group, range.first(), range.end(), changes);
        }
    }

    /** The group begins elsewhere, or is no more. */
    void releaseAll(ConsumerGroup group, Changes changes) {
        release(group, Long.MIN_VALUE, Long.MAX_VALUE, changes);
    }

    /** Unpins up to {@code most} of the spilled places that {@link #releaseAll} did not see. */
    void releaseDiscarded(int most) {
        state.spillRows.takeDiscarded(most).forEach(place -> unpin(place.at(), place.count()));
    }

    private void bury(Bury record, At at, Changes changes) {
        ConsumerGroup group = state.groups.find(record.group(), state.head.logStart());
        if (group == null) {
            return;
        }
        List<OffsetRange> dead = new ArrayList<>();
        for (Death death : record.deaths()) {
            addLetters(group, death, record.reason(), record.note(), at, changes);
            dead.add(new OffsetRange(death.kept().first(), death.kept().count()));
        }
        changes.lettersCounted(group);
        // A group that reads by offset has no cursor and nothing outstanding. It has letters from feature level 3 on.
        if (group.cursor() != ConsumerGroup.NOT_STARTED && !isOwnersLetter(group, dead)) {
            state.ledgers.settle(group, Disposition.DEAD_LETTERED, group.done(dead, at.timeMs(), changes));
            release(group, dead, changes);
        } else if (group.cursor() == ConsumerGroup.NOT_STARTED
                && dead.size() == 1
                && dead.get(0).first() < group.committedOrNothing().offset()
                && state.ledgers.of(group) != null) {
            // An operator has skipped the retries of a message that was already committed.
            state.ledgers.adoptDead(group, dead.get(0).first(), true);
        } else {
            state.ledgers.markDead(group, dead);
        }
    }

    /** An owner that is catching up may give up on a message beyond the cursor, which must not move for that. */
    private static boolean isOwnersLetter(ConsumerGroup group, List<OffsetRange> dead) {
        return group.isCatchingUp()
                && dead.stream()
                        .allMatch(range -> group.outstanding()
                                .within(range.first(), range.end(), 1)
                                .isEmpty());
    }

    /** Adds the letter of a message that a classic consumer gave up on. The cursor stays, since it may not have reached it. */
    void adopt(ConsumerGroup group, Death death, At at, Changes changes) {
        long offset = death.kept().first();
        addLetters(group, death, DeadReason.FAILED, DeadLetter.NOTE_ADOPTED, at, changes);
        changes.lettersCounted(group);
        if (!group.outstanding().within(offset, offset + 1).isEmpty()) {
            state.ledgers.settle(
                    group,
                    Disposition.DEAD_LETTERED,
                    group.done(List.of(new OffsetRange(offset, 1)), at.timeMs(), changes));
        } else if (state.ledgers.of(group) != null) {
            state.ledgers.adoptDead(group, offset, isFinished(group, offset));
        }
        release(group, offset, offset + 1, changes);
    }

    private boolean isFinished(ConsumerGroup group, long offset) {
        return offset < state.head.logStart() || new Unfinished(state, group).unreached(offset, offset + 1) == 0;
    }

    private void addLetters(ConsumerGroup group, Death death, DeadReason reason, String note, At at, Changes changes) {
        Kept kept = death.kept();
        story.dead(group, death, reason, note, at, changes);
        pin(kept.at(), kept.count());
        for (int i = 0; i < kept.count(); i++) {
            DeadLetter letter = new DeadLetter(
                    group.deadLetters().add(),
                    kept.first() + i,
                    kept.at().plus(i),
                    reason,
                    death.attempts(),
                    death.firstFailedMs(),
                    at.timeMs(),
                    note);
            changes.letterPut(group, letter);
            new LiteReplay(state).addLetter(group, letter.number(), letter.offset());
        }
    }

    private void keep(Keep record, Changes changes) {
        ConsumerGroup group = state.groups.find(record.group(), state.head.logStart());
        if (group != null) {
            for (Kept part : record.parts()) {
                pin(part.at(), part.count());
                release(group, part.first(), part.end(), changes);
                group.keep(part, changes);
            }
        }
    }

    private void resend(Resend record, At at, Changes changes) {
        ConsumerGroup group = state.groups.find(record.group(), state.head.logStart());
        if (group == null) {
            return;
        }
        if (group.cursor() == ConsumerGroup.NOT_STARTED) {
            resentAsCopies(group, record.letters(), at, changes);
            return;
        }
        for (Letter letter : record.letters()) {
            remove(group, letter, changes);
            state.ledgers.reopen(group, letter.offset(), letter);
            story.offeredAgain(group, letter.offset(), at, changes);
            release(group, letter.offset(), letter.offset() + 1, changes);
            group.keep(new Kept(letter.offset(), 1, letter.at()), changes); // the letter's pin is its own now
            group.offerAgain(
                    letter.offset(), new LiteReplay(state).removeLetter(group, letter.number()), at.timeMs(), changes);
        }
        changes.lettersCounted(group);
        passOver(group, record.letters(), at, changes);
    }

    /** From feature level 4: a classic group gets the messages from its retry topic. */
    private void resentAsCopies(ConsumerGroup group, List<Letter> letters, At at, Changes changes) {
        for (Letter letter : letters) {
            story.offeredAgain(group, letter.offset(), at, changes);
            if (state.ledgers.of(group) != null) {
                state.ledgers.resentAsCopy(group, letter.offset(), isFinished(group, letter.offset()));
            }
        }
        drop(new Drop(group.number(), letters), at, changes);
    }

    private void drop(Drop record, At at, Changes changes) {
        ConsumerGroup group = state.groups.find(record.group(), state.head.logStart());
        if (group == null) {
            return;
        }
        for (Letter letter : record.letters()) {
            remove(group, letter, changes);
            new LiteReplay(state).removeLetter(group, letter.number());
            unpin(letter.at(), 1);
        }
        changes.lettersCounted(group);
        passOver(group, record.letters(), at, changes);
    }

    /** Who reads the queue is done with letters that left it. */
    private void passOver(ConsumerGroup group, List<Letter> letters, At at, Changes changes) {
        for (ConsumerGroup reader : state.groups.readersOf(group.name(), state.head.logStart())) {
            List<OffsetRange> gone = letters.stream()
                    .filter(letter -> letter.number() < reader.cursor())
                    .map(letter -> new OffsetRange(letter.number(), 1))
                    .toList();
            state.ledgers.settle(reader, Disposition.SKIPPED, reader.done(gone, at.timeMs(), changes));
        }
    }

    private void release(ConsumerGroup group, long from, long to, Changes changes) {
        for (Kept part : group.release(from, to, changes)) {
            unpin(part.at(), part.count());
        }
    }

    private void pin(StoredAt at, int messages) {
        state.held.bodies().pin(id(at), at.length(), messages);
    }

    private void unpin(StoredAt at, int messages) {
        state.held.bodies().unpin(id(at), messages, state.head.logStart());
    }

    private static BodyId id(StoredAt at) {
        return new BodyId(at.raftIndex(), at.position());
    }

    private static void remove(ConsumerGroup group, Letter letter, Changes changes) {
        group.deadLetters().remove();
        changes.letterRemoved(group, letter.number(), letter.offset());
    }
}
