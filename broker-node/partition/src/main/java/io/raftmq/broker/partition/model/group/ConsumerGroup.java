package io.raftmq.broker.partition.model.group;

import io.raftmq.broker.partition.model.deadletter.DeadLetterCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One consumer group in one partition. A shared group has a cursor (the next offset never delivered) and a table of what
 * was delivered and not acked: below the cursor, what is in no run is done. A queue-bound group has a committed offset.
 *
 * <p>The methods that change it are replay's: each is total and does the same on every replica.
 */
public final class ConsumerGroup {
    /** The cursor of a group that never received here. */
    public static final long NOT_STARTED = -1;
    /** The greatest priority; 0 is that of messages without one. */
    public static final int MAX_PRIORITY = Cursors.PRIORITIES - 1;

    private final int number;
    private final String name;
    private final SpilledTable spilled;
    private final OutstandingTable table;
    private final Cursors cursors;
    private final KeptTable kept;
    private final DeadLetterCounts deadLetters;
    private long subscriptionVersion;
    private long leaseFloor;
    private @Nullable CommittedOffset committed;
    private long committedMs;
    private int liteGeneration;
    private @Nullable LaneCursors laneCursors;

    /**
     * A new group.
     *
     * @param number its number in the partition, never used again
     * @param leaseFloor leases below it mean nothing to this group
     */
    public ConsumerGroup(int number, String name, long leaseFloor) {
        this.number = number;
        this.name = name;
        this.leaseFloor = leaseFloor;
        spilled = new SpilledTable(number);
        table = new OutstandingTable(spilled);
        cursors = new Cursors(NOT_STARTED);
        kept = new KeptTable(spilled);
        deadLetters = new DeadLetterCounts();
    }

    private ConsumerGroup(ConsumerGroup original) {
        number = original.number;
        name = original.name;
        leaseFloor = original.leaseFloor;
        subscriptionVersion = original.subscriptionVersion;
        committed = original.committed;
        committedMs = original.committedMs;
        liteGeneration = original.liteGeneration;
        spilled = original.spilled.copy();
        table = original.table.copy(spilled);
        cursors = original.cursors.copy();
        kept = original.kept.copy(spilled);
        deadLetters = original.deadLetters.copy();
    }

    /** A copy that later changes to this one do not reach. */
    public ConsumerGroup copy() {
        return new ConsumerGroup(this);
    }

    public int number() {
        return number;
    }

    public String name() {
        return name;
    }

    /** The greatest subscription version a receive carried. */
    public long subscriptionVersion() {
        return subscriptionVersion;
    }

    /** Leases with lower ids mean nothing: they are from before the group was made or reset. */
    public long leaseFloor() {
        return leaseFloor;
    }

    /** The next offset never delivered, or {@link #NOT_STARTED}. Messages with a priority have cursors of their own. */
    public long cursor() {
        return cursors.of(0);
    }

    /** The next offset of which no message with that priority was delivered; 0 is the cursor of all others. */
    public long cursor(int priority) {
        return cursors.of(priority);
    }

    /** Whether each lane has its own cursor. The group's cursor then stands for the lanes without one, and moves only by resets and trims. */
    public boolean isLite() {
        return liteGeneration > 0;
    }

    /** Rises with each reset, which drops the lanes' cursors; 0 unless the group is lite. */
    public int liteGeneration() {
        return liteGeneration;
    }

    /** Only for a lite group. */
    public long laneCursor(long lane) {
        return Objects.requireNonNull(laneCursors).of(this, lane);
    }

    public void attach(LaneCursors stored) {
        laneCursors = stored;
    }

    public void restoreLite(int generation) {
        liteGeneration = generation;
    }

    public void makeLite(GroupChanges changes) {
        liteGeneration = 1;
        changes.headChanged(this);
    }

    /** Whether messages with a priority were delivered ahead of the cursor. */
    public boolean hasOvertaken() {
        return cursors.furthestPriority() > cursors.of(0);
    }

    /** The order among the outstanding messages of each message group. */
    public Lanes lanes() {
        return table.lanes();
    }

    /** The committed offset, or null. */
    public @Nullable CommittedOffset committed() {
        return committed;
    }

    public CommittedOffset committedOrNothing() {
        return committed == null ? CommittedOffset.NOTHING : committed;
    }

    /** Whether consumers read by offset, and have yet to reach the cursor that consumers with leases left. */
    public boolean isCatchingUp() {
        return cursor() != NOT_STARTED && committed != null && committed.epoch() > 0;
    }

    /** Group time of the last commit; 0 if there was none. */
    public long committedMs() {
        return committedMs;
    }

    /** What was delivered and not acked. */
    public OutstandingTable outstanding() {
        return table;
    }

    /** The part of {@link #outstanding()} that is not in memory. */
    public SpilledTable spilled() {
        return spilled;
    }

    /** What the group remembers of its dead letter queue. */
    public DeadLetterCounts deadLetters() {
        return deadLetters;
    }

    /** Where the outstanding message at {@code offset} lies, if the group remembers that itself; else the queue knows. */
    public @Nullable Kept kept(long offset) {
        return kept.floor(offset);
    }

    /** What an operator wants to see, or null if it never received here. */
    public @Nullable SharedProgress progress() {
        if (cursor() == NOT_STARTED) {
            return null;
        }
        Run oldest = table.first();
        return new SharedProgress(
                cursor(),
                (int) Math.min(Integer.MAX_VALUE, table.messages()),
                (int) Math.min(Integer.MAX_VALUE, table.runs()),
                oldest == null ? -1 : oldest.first());
    }

    /** Restores what was stored. */
    public void restore(long storedSubscriptionVersion, long storedCursor) {
        subscriptionVersion = storedSubscriptionVersion;
        cursors.set(0, storedCursor);
    }

    /** Restores the stored cursor of a priority. */
    public void restoreCursor(int priority, long stored) {
        cursors.set(priority, stored);
    }

    /** Restores a stored run. */
    public void restore(Run run) {
        table.restore(run, change(GroupChanges.NONE));
    }

    /** Restores a stored place. */
    public void restore(Kept part) {
        kept.put(part, this, GroupChanges.NONE);
    }

    /** Restores the stored committed offset and its time. */
    public void restore(CommittedOffset stored, long storedMs) {
        committed = stored;
        committedMs = storedMs;
    }

    public void raiseSubscription(long version, GroupChanges changes) {
        subscriptionVersion = Math.max(subscriptionVersion, version);
        changes.headChanged(this);
    }

    public void commit(CommittedOffset offset, long timeMs, GroupChanges changes) {
        committed = offset;
        committedMs = timeMs;
        changes.committedChanged(this);
    }

    /** Puts the cursor at {@code offset}, forgets what was outstanding, and voids all leases below {@code newLeaseFloor}. */
    public void startAt(long offset, long newLeaseFloor, GroupChanges changes) {
        if (isLite()) {
            Objects.requireNonNull(laneCursors).discard(this);
            liteGeneration++;
        }
        spilled.clear();
        table.cut(Long.MIN_VALUE, Long.MAX_VALUE, change(changes));
        cursors.setAll(offset);
        changes.priorityCursorsChanged(this);
        leaseFloor = Math.max(leaseFloor, newLeaseFloor);
        changes.headChanged(this);
    }

    /**
     * Goes on from where another group stood; leases below {@code newLeaseFloor} are void.
     *
     * @return whether what was outstanding here was forgotten for it
     */
    public boolean goOnFrom(GroupPicture picture, long newLeaseFloor, long timeMs, GroupChanges changes) {
        boolean shared = picture.cursors().get(0) != NOT_STARTED;
        if (shared) {
            startAt(picture.cursors().get(0), newLeaseFloor, changes);
            for (int priority = 1; priority <= MAX_PRIORITY; priority++) {
                cursors.set(priority, picture.cursors().get(priority));
            }
            changes.priorityCursorsChanged(this);
            OutstandingChange change = change(changes);
            picture.runs().forEach(run -> table.add(run, change));
            change.settle(0);
        }
        if (picture.committed() != CommittedOffset.NONE) {
            commit(
                    (committed == null ? CommittedOffset.NOTHING : committed).resetTo(picture.committed()),
                    timeMs,
                    changes);
        }
        return shared;
    }

    /**
     * Delivers {@code again} once more and {@code fresh} plain messages from the cursor for the first time. Of a lane only
     * the head's delivery counts as another attempt, if what is behind it was leased before: it was not begun then.
     */
    public void lease(NewLease lease, List<OffsetRange> again, int fresh, GroupChanges changes) {
        OutstandingChange change = change(changes);
        change.leaseAgain(again, lease);
        if (fresh > 0) {
            change.leaseFirst(cursor(), fresh, lease, 0);
            cursors.set(0, cursor() + fresh);
            changes.headChanged(this);
        }
        change.settle(0);
    }

    /** The cursor of a priority goes over {@code segments}; those that are delivered are under {@code lease}. */
    public void advance(int priority, List<Segment> segments, NewLease lease, GroupChanges changes) {
        OutstandingChange change = change(changes);
        cursors.set(priority, change.advance(cursors.of(priority), segments, lease));
        if (priority == 0) {
            changes.headChanged(this);
        } else {
            changes.priorityCursorsChanged(this);
        }
        change.settle(0);
    }

    /**
     * The messages in the ranges are done. A range beyond the cursor that is not outstanding was delivered under a lease
     * that was lost with its leader: the cursor goes past it, and what it skips, plain messages all, is delivered next.
     *
     * @param nowMs from when those behind them in their lanes are on offer
     * @return the messages that were not done before
     */
    public List<OffsetRange> done(List<OffsetRange> ranges, long nowMs, GroupChanges changes) {
        List<OffsetRange> finished = new ArrayList<>(ranges.size());
        OutstandingChange change = change(changes);
        for (OffsetRange range : ranges) {
            long known = 0;
            for (Run run : table.cut(range.first(), range.end(), change)) {
                known += run.count();
                finished.add(run.range());
            }
            if (known < range.count() && range.end() > cursor() && !isLite()) {
                if (range.first() > cursor()) {
                    change.offer(cursor(), (int) (range.first() - cursor()), 0);
                }
                long first = Math.max(range.first(), cursor());
                finished.add(new OffsetRange(first, (int) (range.end() - first)));
                cursors.set(0, range.end());
                changes.headChanged(this);
            }
        }
        change.settle(nowMs);
        return finished;
    }

    /** Adds parked runs to their lanes. The first of a free lane is due from {@code nowMs}. */
    public void park(List<Run> runs, long nowMs, GroupChanges changes) {
        OutstandingChange change = change(changes);
        runs.forEach(run -> table.add(run, change));
        change.settle(nowMs);
    }

    /** Marks leased messages of lanes as acknowledged, for as long as their lease lasts. */
    public void deferAck(List<OffsetRange> ranges, GroupChanges changes) {
        OutstandingChange change = change(changes);
        change.deferAck(ranges);
        change.settle(0);
    }

    /** The leases over the ranges last until {@code deadlineMs}. */
    public void renew(List<OffsetRange> ranges, long deadlineMs, GroupChanges changes) {
        OutstandingChange change = change(changes);
        change.renew(ranges, deadlineMs);
        change.settle(0);
    }

    /**
     * The attempts over the ranges failed; the next may be made from {@code visibleAtMs}. Of a lane only the head's attempt
     * failed: what is behind it was not begun.
     */
    public void fail(List<OffsetRange> ranges, long visibleAtMs, long nowMs, GroupChanges changes) {
        OutstandingChange change = change(changes);
        change.fail(ranges, visibleAtMs, nowMs);
        change.settle(0);
    }

    /** The messages in the ranges were handed back untouched: visible at once, their delivery not counted. */
    public void release(List<OffsetRange> ranges, long nowMs, GroupChanges changes) {
        OutstandingChange change = change(changes);
        change.handBack(ranges, nowMs);
        change.settle(0);
    }

    /** The message comes anew, as if never delivered: at once, or with the cursor if that has not passed it. */
    public void offerAgain(long offset, long nowMs, GroupChanges changes) {
        OutstandingChange change = change(changes);
        table.cut(offset, offset + 1, change);
        change.offer(offset, 1, nowMs);
        change.settle(nowMs);
    }

    /** The same in a lane, unless that is 0. It goes before the lane's later messages, whose leases end. */
    public void offerAgain(long offset, long lane, long nowMs, GroupChanges changes) {
        if (lane == 0) {
            offerAgain(offset, nowMs, changes);
            return;
        }
        OutstandingChange change = change(changes);
        table.cut(offset, offset + 1, change);
        change.settle(nowMs);
        List<OffsetRange> later = new ArrayList<>();
        for (Run run = lanes().headRun(lane); run != null && run.leased(); run = lanes().next(run)) {
            if (run.first() > offset) {
                later.add(run.range());
            }
        }
        change.handBack(later, nowMs);
        change.settle(nowMs);
        table.add(
                offset < lanes().head(lane)
                        ? new Run(offset, 1, 0, 0, nowMs, false, lane)
                        : Run.parked(offset, 1, 0, lane),
                change);
        change.settle(nowMs);
    }

    /** A message that is behind the cursor and not outstanding is due again, after so many failed attempts. */
    public void retry(long offset, int attempts, long nowMs, GroupChanges changes) {
        OutstandingChange change = change(changes);
        table.add(new Run(offset, 1, attempts, 0, nowMs, false), change);
        change.settle(nowMs);
    }

    /** The message waits no longer, and its attempts are counted anew; it keeps its place in its lane. */
    public void offerNow(long offset, long nowMs, GroupChanges changes) {
        OutstandingChange change = change(changes);
        change.offerNow(offset, nowMs);
        change.settle(nowMs);
    }

    /** The group remembers where these outstanding messages lie; it did not before. */
    public void keep(Kept part, GroupChanges changes) {
        kept.add(part, this, changes);
    }

    /** The waiting retries in the ranges leave memory, with their lanes. */
    public void spill(List<OffsetRange> ranges, boolean unfailedToo, GroupChanges changes) {
        OutstandingChange change = change(changes);
        ranges.forEach(range -> table.spill(range.first(), range.end(), unfailedToo, change));
        change.settle(0);
    }

    /** The parked messages of these lanes leave memory. */
    public void spillTails(List<Long> lanes, GroupChanges changes) {
        OutstandingChange change = change(changes);
        lanes.forEach(lane -> table.spillTail(lane, change));
        change.settle(0);
    }

    /** The group forgets where those messages in [from, to) lie of which it remembered it; answers what that was. */
    public List<Kept> release(long from, long to, GroupChanges changes) {
        return kept.cut(from, to, this, changes);
    }

    /** Retention reached {@code logStart}: of what is below it, only what was kept can still be delivered. */
    public void clipTo(long logStart, GroupChanges changes) {
        if (cursor() == NOT_STARTED) {
            return;
        }
        OutstandingChange change = change(changes);
        // Spilled runs need no look: the leader has every outstanding message kept before it trims.
        for (Run run : table.residentWithin(Long.MIN_VALUE, logStart, Integer.MAX_VALUE)) {
            long gone = run.first();
            for (Kept part : kept.overlapping(run.first(), run.end())) {
                table.cut(gone, part.first(), change);
                gone = part.end();
            }
            table.cut(gone, run.end(), change);
        }
        change.settle(0);
        if (cursor() < logStart) {
            cursors.set(0, logStart);
            changes.headChanged(this);
        }
    }

    private OutstandingChange change(GroupChanges told) {
        return new OutstandingChange(this, table, told);
    }
}
