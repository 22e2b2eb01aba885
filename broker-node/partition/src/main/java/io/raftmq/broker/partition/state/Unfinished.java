package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.OutstandingTable;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.model.ledger.Ledger;
import io.raftmq.broker.partition.model.ledger.Tallies;
import io.raftmq.broker.partition.model.ledger.Tally;
import java.util.List;

/** Counts the offsets that a group has yet to finish, from its position alone. For a reader of dead letters they are letter numbers. */
public final class Unfinished {
    private static final int PAGE = 1_000;

    private final PartitionState state;
    private final ConsumerGroup group;
    private final boolean prioritized;

    public Unfinished(PartitionState state, ConsumerGroup group) {
        this(state, group, true);
    }

    /** @param prioritized false if the partition is known to have no message with a priority */
    Unfinished(PartitionState state, ConsumerGroup group, boolean prioritized) {
        this.state = state;
        this.group = group;
        this.prioritized = prioritized;
    }

    long start() {
        return DeadLetterNames.isReader(group.name()) ? 0 : state.head.logStart();
    }

    long end() {
        String queue = DeadLetterNames.queueOf(group.name());
        if (queue == null) {
            return state.head.endOffset();
        }
        ConsumerGroup owner = state.groups.find(queue, state.head.logStart());
        return owner == null ? 0 : owner.deadLetters().next();
    }

    public boolean isShared() {
        return group.cursor() != ConsumerGroup.NOT_STARTED;
    }

    public boolean hasStarted() {
        return state.positionOf(group) >= 0;
    }

    /** The first retained offset that the group has not reached. */
    public long position() {
        return Math.max(start(), state.positionOf(group));
    }

    /** The retained messages that no cursor or commit has reached. */
    public UnreachedCount unreached() {
        return count(start(), end());
    }

    /** As {@link #position}, but not above the cursor of a priority that has left messages behind the main cursor. */
    public long firstUnreached() {
        if (group.isLite()) {
            // A lane may have been moved back below the group's cursor.
            return state.lite.cursors.count(group) > 0 ? start() : position();
        }
        long first = position();
        for (int priority = 1; isShared() && priority <= ConsumerGroup.MAX_PRIORITY; priority++) {
            long own = Math.max(start(), group.cursor(priority));
            UnreachedCount behind = new UnreachedCount(state, 0);
            behind.correct(priority, own, first, 1);
            if (behind.finish() > 0) {
                first = own;
            }
        }
        return first;
    }

    /** The messages below an offset that the group has not reached, with its outstanding ones if asked. */
    public long below(long offset, boolean outstanding) {
        long unreached = unreached(start(), offset);
        return outstanding && offset > 0
                ? unreached
                        + outstandingBelow(offset, Disposition.UNKNOWN).stream()
                                .mapToLong(Tally::count)
                                .sum()
                : unreached;
    }

    /** Those of them in [from, to). A priority's cursor can be ahead of the main cursor or behind it. */
    long unreached(long from, long to) {
        return count(from, to).finish();
    }

    private UnreachedCount count(long from, long to) {
        long position = position();
        long fromPosition = Math.max(0, to - Math.max(from, position));
        if (group.isLite()) {
            return new UnreachedCount(state, fromPosition - state.lite.ahead(group, from, to));
        }
        UnreachedCount count = new UnreachedCount(state, fromPosition);
        if (prioritized && isShared() && !DeadLetterNames.isReader(group.name())) {
            for (int priority = 1; priority <= ConsumerGroup.MAX_PRIORITY; priority++) {
                long own = group.cursor(priority);
                count.correct(
                        priority,
                        Math.max(from, Math.min(own, position)),
                        Math.min(to, Math.max(own, position)),
                        own < position ? 1 : -1);
            }
        }
        return count;
    }

    /** The outstanding messages below an offset, under the disposition that they are about to get. */
    List<Tally> outstandingBelow(long offset, Disposition disposition) {
        OutstandingTable table = group.outstanding();
        if (table.runs() > PAGE && table.within(offset, Long.MAX_VALUE, 1).isEmpty()) {
            return List.of(new Tally(disposition, table.first(1).get(0).first(), offset, table.messages()));
        }
        Tallies found = new Tallies(Ledger.TALLIES);
        List<Run> page = table.within(0, offset, PAGE);
        while (!page.isEmpty()) {
            page.forEach(run -> found.add(Tally.all(disposition, run.first(), run.end())));
            long next = page.get(page.size() - 1).end();
            page = next < offset ? table.within(next, offset, PAGE) : List.of();
        }
        return found.list();
    }
}
