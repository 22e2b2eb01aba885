package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.DeadLetterRecord.Letter;
import io.raftmq.broker.partition.format.layout.LedgerLayout;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.model.ledger.Ledger;
import io.raftmq.broker.partition.model.ledger.Tally;
import io.raftmq.store.StateReader;
import io.raftmq.store.StateWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The ledgers of a partition's groups. There are none below feature level 4, and none in a leader's view, since no delivery depends on them. */
public final class Ledgers {
    private final Map<Integer, Ledger> byGroup = new HashMap<>();
    /** A null value is a deletion. */
    private final Map<Integer, @Nullable Ledger> changed = new TreeMap<>();

    void load(StateReader from) {
        byGroup.putAll(LedgerLayout.load(from));
    }

    /** For reading only. Null for a dormant group: see {@link DormantLedgers}. */
    public @Nullable Ledger of(ConsumerGroup group) {
        return byGroup.get(group.number());
    }

    /** The group's ledger, created if need be. It is stored with the current entry. */
    Ledger edit(ConsumerGroup group) {
        Ledger ledger = byGroup.computeIfAbsent(group.number(), absent -> new Ledger());
        changed.put(group.number(), ledger);
        return ledger;
    }

    void put(ConsumerGroup group, Ledger ledger) {
        byGroup.put(group.number(), ledger);
        changed.put(group.number(), ledger);
    }

    /** Removes a ledger from memory only. */
    @Nullable
    Ledger unload(ConsumerGroup group) {
        return byGroup.remove(group.number());
    }

    void remove(ConsumerGroup group) {
        if (byGroup.remove(group.number()) != null) {
            changed.put(group.number(), null);
        }
    }

    /** Counts messages that were unfinished until now. */
    void settle(ConsumerGroup group, Disposition disposition, List<OffsetRange> ranges) {
        if (of(group) != null) {
            Ledger ledger = edit(group);
            ranges.forEach(range -> ledger.settle(Tally.all(disposition, range.first(), range.end())));
        }
    }

    /** Notes the dead letters of a group that has yet to commit past them. */
    void markDead(ConsumerGroup group, List<OffsetRange> ranges) {
        if (of(group) != null) {
            ranges.forEach(range -> edit(group).mark(Tally.all(Disposition.DEAD_LETTERED, range.first(), range.end())));
        }
    }

    /** To be called before a message is offered again, from its dead letter if it has one. */
    void reopen(ConsumerGroup group, long offset, @Nullable Letter letter) {
        if (of(group) == null || !group.outstanding().within(offset, offset + 1).isEmpty()) {
            return;
        }
        Ledger ledger = edit(group);
        if (letter == null) {
            ledger.redeliver(offset);
        } else {
            ledger.resend(offset, letter.number(), group.deadLetters().next());
        }
        ledger.clearMarks();
    }

    /** To be called before a message is offered again that a classic consumer sent back and committed. */
    void reopenCommitted(ConsumerGroup group, long offset) {
        if (of(group) != null) {
            edit(group).reopenSentBack(offset);
        }
    }

    /** Counts the dead letter of a message that a classic consumer gave up on, and that is not outstanding. */
    void adoptDead(ConsumerGroup group, long offset, boolean finished) {
        List<OffsetRange> message = List.of(new OffsetRange(offset, 1));
        if (finished) {
            reopenCommitted(group, offset);
            settle(group, Disposition.DEAD_LETTERED, message);
        } else {
            markDead(group, message);
            edit(group).distrustLetters(offset, group.deadLetters().next());
        }
    }

    /** Undoes {@link #adoptDead}: the original of a copy in the retry topic counts as committed. */
    void resentAsCopy(ConsumerGroup group, long offset, boolean finished) {
        Ledger ledger = edit(group);
        if (finished) {
            ledger.reopen(offset, Disposition.DEAD_LETTERED);
            ledger.settle(Tally.all(Disposition.COMMITTED, offset, offset + 1));
        } else {
            ledger.unmark(Disposition.DEAD_LETTERED, offset);
        }
    }

    /** Writes each changed ledger once, at the end of an entry. */
    void flush(StateWriter out) {
        for (int group : changed.keySet()) {
            Ledger ledger = changed.get(group);
            if (ledger == null) {
                LedgerLayout.remove(out, group);
            } else {
                LedgerLayout.put(out, group, ledger);
            }
        }
        changed.clear();
    }
}
