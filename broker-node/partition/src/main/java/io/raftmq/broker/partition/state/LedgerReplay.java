package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.LaneRecord;
import io.raftmq.broker.partition.format.LedgerRecord;
import io.raftmq.broker.partition.format.ModeRecord;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.format.RestoreRecord;
import io.raftmq.broker.partition.format.TakeoverRecord;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.Segment;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.model.ledger.Ledger;
import io.raftmq.broker.partition.model.ledger.Tally;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Counts in the ledgers how records move the groups' positions. Acks, dead letters and redeliveries tell {@link Ledgers} themselves. */
final class LedgerReplay {
    private final PartitionState state;

    LedgerReplay(PartitionState state) {
        this.state = state;
    }

    /** @param effect applies the record to the rest of the state */
    void apply(PartitionRecord record, long timeMs, Runnable effect) {
        if (record instanceof PartitionRecord.CommitOffset r) {
            ConsumerGroup group = find(r.group());
            CommittedOffset before = group == null ? null : group.committed();
            boolean reset = r.committed().resets() > (before == null ? 0 : before.resets());
            move(listOf(r.group()), reset ? Disposition.SKIPPED : Disposition.COMMITTED, effect);
        } else if (record instanceof ModeRecord.Acquire r) {
            move(listOf(r.group()), Disposition.UNKNOWN, effect);
        } else if (record instanceof ModeRecord.PutMember r) {
            move(listOf(r.group()), Disposition.COMMITTED, effect);
        } else if (record instanceof ModeRecord.ResetMembers r) {
            move(listOf(r.group()), Disposition.SKIPPED, effect);
        } else if (record instanceof ModeRecord.ForgetMembers r) {
            move(listOf(r.group()), Disposition.UNKNOWN, effect);
        } else if (record instanceof RestoreRecord.RewindClassic) {
            move(state.groups.all(), Disposition.UNKNOWN, effect);
        } else if (record instanceof ModeRecord.PutGroup r && keepsCursor(r)) {
            effect.run();
        } else if (record instanceof ModeRecord.PutGroup r) {
            replace(r.name(), effect);
        } else if (record instanceof PartitionRecord.OpenGroup r) {
            replace(r.name(), effect);
        } else {
            countBefore(record, timeMs);
            effect.run();
        }
    }

    private void countBefore(PartitionRecord record, long timeMs) {
        if (record instanceof LaneRecord.Advance r) {
            listOf(r.group()).forEach(group -> advance(group, r));
        } else if (record instanceof LedgerRecord.Dismiss r && r.disposition() == Disposition.DELETED_FOR_SPACE) {
            listOf(r.group()).forEach(group -> state.ledgers.edit(group).deletedForSpaceAt(timeMs));
        } else if (record instanceof LedgerRecord.Mark r) {
            listOf(r.group()).forEach(group -> r.tallies().forEach(state.ledgers.edit(group)::mark));
        } else if (record instanceof PartitionRecord.StartShared r) {
            listOf(r.group()).forEach(group -> reset(group, r.offset()));
        } else if (record instanceof TakeoverRecord.ToLeases r) {
            listOf(r.group()).forEach(group -> state.ledgers.edit(group).clearMarks());
        } else if (record instanceof TakeoverRecord.ToOffsets r) {
            // An offset cannot tell of the messages that overtook the cursor, so they come again.
            listOf(r.group()).stream()
                    .filter(group -> group.hasOvertaken() || group.outstanding().messages() > 0)
                    .forEach(group -> reset(group, group.cursor()));
        } else if (record instanceof PartitionRecord.Trim r) {
            trim(r.logStart(), Disposition.DELETED_BY_RETENTION, timeMs);
        } else if (record instanceof LedgerRecord.TrimForSpace r) {
            trim(r.trim().logStart(), Disposition.DELETED_FOR_SPACE, timeMs);
        } else if (record instanceof LedgerRecord.StartLedgers && !state.head.keepsLedgers()) {
            state.groups.held().forEach(group -> inherit(group, 0, Disposition.UNKNOWN));
        }
    }

    private void advance(ConsumerGroup group, LaneRecord.Advance record) {
        long offset = group.cursor(record.priority());
        for (Segment segment : record.segments()) {
            Disposition disposition = segment.fate().disposition();
            if (disposition != null) {
                state.ledgers.edit(group).settle(Tally.all(disposition, offset, offset + segment.count()));
            }
            offset += segment.count();
        }
    }

    /** For a record that may move the position of groups that read by offset. */
    private void move(List<ConsumerGroup> groups, Disposition passed, Runnable effect) {
        long[] before = new long[groups.size()];
        for (int i = 0; i < before.length; i++) {
            before[i] = state.positionOf(groups.get(i));
        }
        effect.run();
        for (int i = 0; i < before.length; i++) {
            ConsumerGroup group = groups.get(i);
            Unfinished after = new Unfinished(state, group);
            long from = Math.max(after.start(), before[i]);
            long to = after.position();
            boolean reset = passed == Disposition.SKIPPED;
            if (to > from) {
                state.ledgers.edit(group).pass(from, to, reset && before[i] < 0 ? Disposition.BEFORE_START : passed);
            } else if (to < from) {
                state.ledgers
                        .edit(group)
                        .rewind(to, from - to, group.deadLetters().next());
            }
            if (reset || to < from) {
                state.ledgers.edit(group).clearMarks();
            }
        }
    }

    /** The group is about to have finished exactly the offsets below {@code offset}. */
    private void reset(ConsumerGroup group, long offset) {
        Unfinished before = new Unfinished(state, group);
        Disposition passed = before.hasStarted() ? Disposition.SKIPPED : Disposition.BEFORE_START;
        List<Tally> dropped = before.outstandingBelow(offset, passed);
        long outstanding = group.outstanding().messages()
                - dropped.stream().mapToLong(Tally::count).sum();
        Ledger ledger = state.ledgers.edit(group);
        ledger.rewind(
                offset,
                before.end() - offset - before.unreached(offset, before.end()) - outstanding,
                group.deadLetters().next());
        dropped.forEach(ledger::settle);
        passUnreached(ledger, before, offset, passed);
        ledger.clearMarks();
    }

    private void trim(long logStart, Disposition why, long timeMs) {
        boolean prioritized = !PriorityIndex.isEmpty(state.overlay);
        for (ConsumerGroup group : state.groups.held()) {
            Unfinished before = new Unfinished(state, group, prioritized);
            if (!DeadLetterNames.isReader(group.name()) && before.unreached(before.start(), logStart) > 0) {
                Ledger ledger = state.ledgers.edit(group);
                passUnreached(ledger, before, logStart, why);
                if (why == Disposition.DELETED_FOR_SPACE) {
                    ledger.deletedForSpaceAt(timeMs);
                }
            }
        }
    }

    private static void passUnreached(Ledger ledger, Unfinished before, long to, Disposition why) {
        long position = Math.min(before.position(), to);
        if (before.isShared()) {
            ledger.settle(new Tally(why, before.start(), position, before.unreached(before.start(), position)));
            ledger.settle(new Tally(why, position, to, before.unreached(position, to)));
        } else {
            ledger.pass(position, to, why);
        }
    }

    /** A picture without a cursor does not move a group that has one. */
    private boolean keepsCursor(ModeRecord.PutGroup record) {
        ConsumerGroup group = state.groups.find(record.name(), state.head.logStart());
        return group != null
                && group.cursor() != ConsumerGroup.NOT_STARTED
                && record.picture().cursors().get(0) == ConsumerGroup.NOT_STARTED;
    }

    /** For a record that creates a group, or gives it another group's position. */
    private void replace(String name, Runnable effect) {
        long logStart = state.head.logStart();
        ConsumerGroup old = state.groups.find(name, logStart);
        boolean started = old != null && state.positionOf(old) >= 0;
        if (old != null) {
            reset(old, logStart);
        }
        effect.run();
        ConsumerGroup group = Objects.requireNonNull(state.groups.find(name, logStart));
        inherit(group, old == null ? 0 : logStart, started ? Disposition.UNKNOWN : Disposition.BEFORE_START);
    }

    /** Counts what the group's position shows as finished from an offset on, where the ledger has not seen how. */
    private void inherit(ConsumerGroup group, long from, Disposition disposition) {
        Unfinished now = new Unfinished(state, group);
        long finished = now.end()
                - from
                - now.unreached().finish()
                - group.outstanding().messages();
        Ledger ledger = state.ledgers.edit(group);
        ledger.settle(new Tally(disposition, from, group.hasOvertaken() ? now.end() : now.position(), finished));
        if (disposition == Disposition.UNKNOWN) {
            ledger.distrustLetters(from, group.deadLetters().next());
        }
    }

    private List<ConsumerGroup> listOf(int number) {
        ConsumerGroup group = find(number);
        return group == null ? List.of() : List.of(group);
    }

    private @Nullable ConsumerGroup find(int number) {
        return state.groups.find(number, state.head.logStart());
    }
}
