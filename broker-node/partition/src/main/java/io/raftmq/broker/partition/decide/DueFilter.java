package io.raftmq.broker.partition.decide;

import io.raftmq.broker.filter.Matches;
import io.raftmq.broker.filter.Screen;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.query.MessagePlaces;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies a group's filters to the outstanding messages that are due. The receiver gets those that it wants, and leaves those that
 * another member wants. What nobody wants any more is dropped, unless an attempt has failed or an operator has sent it again: that goes
 * to any member.
 */
final class DueFilter {
    private static final int MAX_DROPPED = 1_000;
    private static final int MAX_UNCHECKED = 256;

    private final Sifting sifting;
    private final Matches own;
    private final MessagePlaces places;
    private final ConsumerGroup group;
    private final LeaseBudget budget;
    private final boolean roomForRetired;
    private final List<Run> taken = new ArrayList<>();
    private final List<OffsetRange> unwanted = new ArrayList<>();
    private long messagesLeft;

    DueFilter(Sifting sifting, MessagePlaces places, ConsumerGroup group, LeaseBudget budget, boolean roomForRetired) {
        this.budget = budget;
        this.sifting = sifting;
        this.own = sifting.screen().outstanding();
        this.places = places;
        this.group = group;
        this.roomForRetired = roomForRetired;
    }

    /** The parts of these runs that the receiver may have, until they hold {@code maxMessages} or more. */
    List<Run> select(List<Run> due, int maxMessages) {
        messagesLeft = maxMessages;
        taken.clear();
        for (Run run : due) {
            long offset = run.first();
            while (offset < run.end() && !isDone()) {
                offset = step(run, offset);
            }
        }
        return taken;
    }

    /** How many messages at the start of a range the receiver is known to want. */
    int countWanted(OffsetRange range) {
        long offset = range.first();
        while (offset < range.end() && (offset >= sifting.checkedFrom() || own.passes(offset))) {
            offset++;
        }
        return (int) (offset - range.first());
    }

    List<OffsetRange> unwanted() {
        return unwanted;
    }

    private boolean isDone() {
        return messagesLeft <= 0
                || budget.hasTooManyMisses()
                || sifting.dismissed() >= MAX_DROPPED
                || sifting.unchecked().size() >= MAX_UNCHECKED;
    }

    /** Decides about one or more messages, and returns the offset after them. */
    private long step(Run run, long offset) {
        if (offset >= sifting.checkedFrom()) {
            return take(run, offset, run.end());
        }
        if (own.passes(offset)) {
            return take(run, offset, offset + trailingOnes(own.passingFrom(offset)));
        }
        long wantedByOthers = 0;
        boolean wantedByNobody = own.fails(offset);
        for (Screen other : sifting.others(roomForRetired && run.lane() == 0)) {
            wantedByOthers |= other.outstanding().passingFrom(offset);
            wantedByNobody = wantedByNobody && other.outstanding().fails(offset);
        }
        if (!wantedByNobody) {
            sifting.leaveDue();
            int left = trailingOnes(wantedByOthers & own.failingFrom(offset));
            return left > 0 ? offset + left : check(run, offset);
        }
        boolean sentAgain = run.lane() == 0 && run.leaseId() == 0 && run.deadlineMs() > 0;
        if (run.attempt() > 0 || sentAgain) {
            return take(run, offset, offset + 1);
        }
        sifting.dismiss();
        DuePlan.add(unwanted, offset, 1);
        return offset + 1;
    }

    private long take(Run run, long from, long to) {
        Run part = run.part(from, to);
        taken.add(part);
        messagesLeft -= part.count();
        return part.end();
    }

    private long check(Run run, long offset) {
        QueueEntry batch = places.floor(group, offset);
        if (batch == null) {
            return offset + 1;
        }
        long end = Math.min(run.end(), batch.endOffset());
        if (budget.mustLoad(batch, run.attempt() > 0)) {
            return end;
        }
        // The next messages of a lane are often in the same batch, and become due one at a time.
        sifting.unchecked()
                .add(new Sifting.Unchecked(
                        batch, offset, run.lane() == 0 ? end : Math.min(batch.endOffset(), offset + Long.SIZE)));
        return end;
    }

    private static int trailingOnes(long bits) {
        return Long.numberOfTrailingZeros(~bits);
    }
}
