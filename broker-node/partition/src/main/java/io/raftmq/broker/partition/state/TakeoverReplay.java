package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.DeadLetterRecord.Death;
import io.raftmq.broker.partition.format.DeadLetterRecord.Keep;
import io.raftmq.broker.partition.format.TakeoverRecord;
import io.raftmq.broker.partition.format.TakeoverRecord.Adopt;
import io.raftmq.broker.partition.format.TakeoverRecord.Enclose;
import io.raftmq.broker.partition.format.TakeoverRecord.ToLeases;
import io.raftmq.broker.partition.format.TakeoverRecord.ToOffsets;
import io.raftmq.broker.partition.model.deadletter.StoredAt;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.Kept;
import io.raftmq.broker.partition.state.PartitionState.At;
import java.util.List;

/** What each {@link TakeoverRecord} does to a partition's state. */
final class TakeoverReplay {
    private final PartitionState state;
    private final Storyteller story;

    TakeoverReplay(PartitionState state, Storyteller story) {
        this.state = state;
        this.story = story;
    }

    void apply(TakeoverRecord record, At at, Changes changes) {
        ConsumerGroup group = state.groups.find(record.group(), state.head.logStart());
        if (group == null) {
            return;
        }
        switch (record) {
            case ToLeases _ -> {
                startCursor(group, at, changes);
                // The offset stays, since a pull consumer that found none might start at the end.
                group.commit(group.committedOrNothing().ownedBy(0), at.timeMs(), changes);
            }
            case ToOffsets _ -> endCursor(group, at, changes);
            case Enclose r -> {
                int length = r.batch().remaining();
                int position = at.position() + Math.max(0, at.length() - length);
                keep(
                        group,
                        new Kept(r.offset(), 1, new StoredAt(at.raftIndex(), position, length, 0, at.timeMs())),
                        at,
                        changes);
            }
            case Adopt r -> {
                changes.redelivered(state.redeliveries.add(r.id()), r.id());
                if (r.dead()) {
                    state.deadLetters.adopt(group, new Death(r.place(), r.attempts(), at.timeMs()), at, changes);
                } else {
                    retry(group, r, at, changes);
                }
            }
        }
    }

    private void startCursor(ConsumerGroup group, At at, Changes changes) {
        long committed = group.committedOrNothing().offset();
        if (group.cursor() == ConsumerGroup.NOT_STARTED && committed != CommittedOffset.NONE) {
            group.startAt(Math.max(committed, state.head.logStart()), state.nextLease(at.term()), changes);
        }
    }

    private void endCursor(ConsumerGroup group, At at, Changes changes) {
        if (group.cursor() != ConsumerGroup.NOT_STARTED) {
            group.commit(group.committedOrNothing().at(group.cursor()), at.timeMs(), changes);
            group.startAt(ConsumerGroup.NOT_STARTED, state.nextLease(at.term()), changes);
            changes.failuresForgotten(group, 0, Long.MAX_VALUE);
            state.deadLetters.releaseAll(group, changes);
        }
    }

    /** A consumer that reads by offset may have passed the message, so it is sent back as by a reset. */
    private void retry(ConsumerGroup group, Adopt record, At at, Changes changes) {
        long offset = record.place().first();
        startCursor(group, at, changes);
        state.ledgers.reopenCommitted(group, offset);
        story.offeredAgain(group, offset, at, changes);
        keep(group, record.place(), at, changes);
        group.retry(offset, record.attempts(), at.timeMs(), changes);
        if (group.isCatchingUp()) {
            CommittedOffset committed = group.committedOrNothing();
            group.commit(
                    committed.resetTo(Math.max(state.head.logStart(), Math.min(offset, committed.offset()))),
                    at.timeMs(),
                    changes);
        }
    }

    private void keep(ConsumerGroup group, Kept place, At at, Changes changes) {
        state.deadLetters.apply(new Keep(group.number(), List.of(place)), at, changes);
    }
}
