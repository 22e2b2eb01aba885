package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.layout.LiteLayout.CursorTotals;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.lite.LaneRun;
import io.raftmq.client.wire.BatchTraits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A partition's lite topics: the index, and the cursors and subscriptions of its lite groups. */
public final class LiteState {
    /** Counting by a cursor takes about as long as looking up the cursors of so many messages. */
    private static final int MESSAGES_PER_CURSOR = 4;

    public final LiteIndex index;
    public final LiteCursors cursors;
    public final LiteSubscriptions subscriptions;
    private final PartitionHead head;
    private final Groups groups;
    private final Map<Integer, LiteReady> ready = new HashMap<>();

    LiteState(StateOverlay rows, PartitionHead head, Groups groups, LaneTree tree) {
        this.head = head;
        this.groups = groups;
        index = new LiteIndex(rows, head, tree);
        cursors = groups.liteCursors;
        subscriptions = new LiteSubscriptions(rows);
    }

    /** The group has reached the lane's messages below this offset, and no others. */
    public long position(ConsumerGroup group, long lane) {
        return Math.max(head.logStart(), cursors.of(group, lane));
    }

    /** Only for the applied state. */
    public LiteReady ready(ConsumerGroup group) {
        if (groups.isView()) {
            throw new IllegalStateException("a leader's view has no ready lanes");
        }
        return ready.computeIfAbsent(group.number(), absent -> new LiteReady(this, head, group));
    }

    /** Saves a follower their memory and upkeep. */
    public void dropReady() {
        ready.clear();
    }

    /** How many more messages in [from, to) the lanes' cursors have passed than the group's own. */
    long ahead(ConsumerGroup group, long from, long to) {
        if (to > head.endOffset()) {
            return ahead(group, from, head.endOffset());
        }
        long start = Math.max(from, head.logStart());
        CursorTotals totals = cursors.totals(group);
        if (start >= to || totals.cursors() == 0) {
            return 0;
        } else if (2 * (to - start) > head.endOffset() - head.logStart()) {
            return totals.ahead() - ahead(group, 0, start) - ahead(group, to, head.endOffset());
        } else if (to - start > MESSAGES_PER_CURSOR * totals.cursors()) {
            return aheadByCursors(group, start, to);
        }
        long[] ahead = {0};
        index.forEachRun(
                start,
                to,
                run -> ahead[0] += run.overlap(start, Math.min(to, cursors.of(group, run.lane())))
                        - run.overlap(start, Math.min(to, group.cursor())));
        return ahead[0];
    }

    long aheadByCursors(ConsumerGroup group, long from, long to) {
        long floor = Math.max(from, Math.min(to, group.cursor()));
        return cursors.sum(
                group,
                (lane, cursor) -> index.count(lane, floor, Math.min(to, cursor))
                        - index.count(lane, Math.max(from, cursor), floor));
    }

    void queued(QueueEntry entry, BatchTraits traits) {
        if (head.indexesLite() && entry.hasTraits()) {
            List<LaneRun> runs = LaneRun.of(entry.baseOffset(), entry.count(), traits);
            index.append(runs);
            ready.values().forEach(lanes -> runs.forEach(lanes::queued));
        }
    }

    void changed(ConsumerGroup group, long lane) {
        LiteReady lanes = group.isLite() ? ready.get(group.number()) : null;
        if (lanes != null) {
            lanes.changed(lane);
        }
    }

    /** At the end of each entry. */
    void flush() {
        if (!ready.isEmpty()) {
            ready.entrySet().removeIf(each -> !each.getValue().isOf(groups.resident(each.getKey())));
            ready.values().forEach(LiteReady::flush);
        }
    }
}
