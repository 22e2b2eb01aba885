package io.raftmq.broker.partition.model.group;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The lanes of one outstanding table: which of its runs belong to which message group, and the order among them.
 *
 * <pre>
 *   a lane, by offset:   leased leased | parked parked parked        its first members are with one consumer
 *                        waiting       | parked parked parked        its head is on offer, now or after a rest
 * </pre>
 *
 * The members at the front are leased to one consumer under one lease and one deadline, or exactly one of them waits;
 * all behind are parked, the last of them possibly in {@link Tails}.
 * A lane without outstanding messages is free, and nothing is remembered of it.
 *
 * <p>Whatever happens to the table, {@link #settle} then brings the lanes it touched into this form: it puts the next
 * parked message on offer when the front is done, and parks again what a consumer was given behind a message that failed
 * or went to somebody else; such a delivery does not count, since who keeps the order has not begun it.
 */
public final class Lanes {
    private final OutstandingTable table;
    private final SpilledTable spilled;
    private final Map<Long, TreeMap<Long, Run>> byLane = new HashMap<>();
    private Set<Long> touched = new LinkedHashSet<>();
    private int parkedMessages;
    private int parkedRuns;
    private int failedHeads;

    Lanes(OutstandingTable table, SpilledTable spilled) {
        this.spilled = spilled;
        this.table = table;
    }

    void added(Run run) {
        if (run.lane() != 0) {
            byLane.computeIfAbsent(run.lane(), lane -> new TreeMap<>()).put(run.first(), run);
            touched.add(run.lane());
            count(run, 1);
        }
    }

    void removed(Run run) {
        TreeMap<Long, Run> ofLane = run.lane() == 0 ? null : byLane.get(run.lane());
        if (ofLane != null) {
            ofLane.remove(run.first());
            if (ofLane.isEmpty()) {
                byLane.remove(run.lane());
            }
            touched.add(run.lane());
            count(run, -1);
        }
    }

    /** The run is about to be overwritten by one that is {@link #added} at its offset. */
    void uncount(Run run) {
        if (run.lane() != 0) {
            count(run, -1);
        }
    }

    /** The resident runs of a lane, to be read only. */
    NavigableMap<Long, Run> byOffset(long lane) {
        TreeMap<Long, Run> ofLane = byLane.get(lane);
        return ofLane == null ? Collections.emptyNavigableMap() : ofLane;
    }

    private void count(Run run, int sign) {
        parkedMessages += run.isParked() ? sign * run.count() : 0;
        parkedRuns += run.isParked() ? sign : 0;
        failedHeads += run.isFailed() ? sign : 0;
    }

    /** Whether messages of that lane are outstanding. */
    public boolean isBusy(long lane) {
        return isResident(lane) || spilled.tails().of(lane) != null || spilled.hasLane(lane);
    }

    /** Whether no lane is resident. */
    public boolean isEmpty() {
        return byLane.isEmpty();
    }

    public Set<Long> resident() {
        return Collections.unmodifiableSet(byLane.keySet());
    }

    public int residentParkedRuns() {
        return parkedRuns;
    }

    public int residentParkedMessages() {
        return parkedMessages;
    }

    /** The parked runs of a lane that are in memory and behind all of its other runs there, by offset. */
    public List<Run> residentParked(long lane) {
        List<Run> runs = residentRuns(lane);
        int from = runs.size();
        while (from > 1 && runs.get(from - 1).isParked()) {
            from--;
        }
        return runs.subList(from, runs.size());
    }

    public boolean isResident(long lane) {
        return byLane.containsKey(lane);
    }

    /** The runs of a lane, by offset; none unless it is resident. */
    List<Run> residentRuns(long lane) {
        TreeMap<Long, Run> ofLane = byLane.get(lane);
        return ofLane == null ? List.of() : List.copyOf(ofLane.values());
    }

    /** Whether the lane is resident and no longer than this. */
    public boolean fits(long lane, int maxRuns, int maxMessages) {
        TreeMap<Long, Run> ofLane = byLane.get(lane);
        return ofLane != null
                && ofLane.size() <= maxRuns
                && residentRuns(lane).stream().mapToLong(Run::count).sum() <= maxMessages;
    }

    /** What an operator wants to know. */
    public LaneCounts counts() {
        SpillCounts more = spilled.counts();
        return new LaneCounts(byLane.size() + more.lanes(), failedHeads + more.lanes(), parkedMessages + more.parked());
    }

    /** The lane's first outstanding offset, -1 if it is free. */
    public long head(long lane) {
        TreeMap<Long, Run> ofLane = byLane.get(lane);
        if (ofLane != null) {
            return ofLane.firstKey();
        }
        List<Run> runs = spilled.lane(lane);
        return runs.isEmpty() ? -1 : runs.get(0).first();
    }

    /** Null if the lane is free. */
    public @Nullable Run headRun(long lane) {
        TreeMap<Long, Run> ofLane = byLane.get(lane);
        return ofLane != null
                ? ofLane.firstEntry().getValue()
                : spilled.lane(lane).stream().findFirst().orElse(null);
    }

    /** All runs of a lane, by offset. */
    public List<Run> runs(long lane) {
        List<Run> runs = new ArrayList<>(isResident(lane) ? byOffset(lane).values() : spilled.lane(lane));
        runs.addAll(spilled.tails().first(lane, Long.MAX_VALUE, Integer.MAX_VALUE));
        return runs;
    }

    /** The resident messages that directly follow this part of a run in its lane; null if there are none. */
    public @Nullable Run next(Run part) {
        NavigableMap<Long, Run> ofLane = byOffset(part.lane());
        Map.Entry<Long, Run> next = ofLane.floorEntry(part.end());
        if (next == null || next.getValue().end() <= part.end()) {
            next = ofLane.higherEntry(part.end());
        }
        return next == null ? null : next.getValue().part(part.end(), Long.MAX_VALUE);
    }

    /** The lane's outstanding messages behind {@code offset}, which is not in its tail, in order, at most {@code most}. */
    public List<OffsetRange> behind(long lane, long offset, int most) {
        List<OffsetRange> found = new ArrayList<>();
        TreeMap<Long, Run> ofLane = byLane.get(lane);
        Iterator<Run> runs = ofLane == null
                ? spilled.lane(lane).iterator()
                : ofLane.tailMap(Objects.requireNonNullElse(ofLane.floorKey(offset), Long.MAX_VALUE), true)
                        .values()
                        .iterator();
        int left = most;
        while (runs.hasNext()) {
            Run run = runs.next();
            long begin = Math.max(run.first(), offset + 1);
            int count = (int) Math.min(left, Math.max(0, run.end() - begin));
            if (left == 0) {
                break;
            }
            if (count > 0) {
                found.add(new OffsetRange(begin, count));
                left -= count;
            }
        }
        for (Run run : left == 0 ? List.<Run>of() : spilled.tails().first(lane, Long.MAX_VALUE, left)) {
            found.add(new OffsetRange(run.first(), Math.min(left, run.count())));
            left -= run.count();
        }
        return found;
    }

    /**
     * Puts every lane that was touched into order.
     *
     * @param readyAtMs from when a message is on offer to which it is the turn now
     */
    void settle(long readyAtMs, OutstandingTable.Changes changes) {
        Set<Long> lanes = touched;
        if (lanes.isEmpty()) {
            return;
        }
        touched = new LinkedHashSet<>();
        for (long lane : lanes) {
            changes.laneChanged(lane);
            if (!isResident(lane)) {
                table.refill(lane, changes);
            }
            TreeMap<Long, Run> ofLane = byLane.get(lane);
            if (ofLane != null) {
                settle(ofLane.firstEntry().getValue(), ofLane, readyAtMs, changes);
            }
        }
        touched.clear();
    }

    /** What was added until now is known to be in order. */
    void areSettled() {
        touched.clear();
    }

    private void settle(Run head, TreeMap<Long, Run> ofLane, long readyAtMs, OutstandingTable.Changes changes) {
        if (head.isParked()) {
            offer(head, readyAtMs, changes);
        } else if (head.ackDeferred()) {
            // Its predecessor left without an ack, for example as a dead letter. No ack will follow, so deliver it
            // again.
            front(head, ofLane).forEach(run -> park(run, changes));
            park(head, changes);
            offer(head.parkedAgain(), readyAtMs, changes);
        } else if (head.leased()) {
            if (ofLane.size() > 1) {
                alignFront(head, front(head, ofLane), changes);
            }
        } else {
            List<Run> behind = front(head, ofLane);
            if (head.count() > 1) {
                behind.add(head.part(head.first() + 1, head.end()));
            }
            behind.forEach(run -> park(run, changes));
        }
    }

    private void offer(Run parkedHead, long readyAtMs, OutstandingTable.Changes changes) {
        Run next = parkedHead.part(parkedHead.first(), parkedHead.first() + 1);
        table.replace(next, next.waiting(next.attempt(), readyAtMs), changes);
    }

    /** Runs behind the head that are not parked. */
    private List<Run> front(Run head, TreeMap<Long, Run> ofLane) {
        List<Run> front = new ArrayList<>();
        for (Run run : ofLane.tailMap(head.first(), false).values()) {
            if (run.isParked()) {
                break;
            }
            front.add(run);
        }
        return front;
    }

    /** What is leased with the head, without a gap, lasts as long as the head; all else is parked. */
    private void alignFront(Run head, List<Run> front, OutstandingTable.Changes changes) {
        List<Run> together = new ArrayList<>(List.of(head));
        boolean broken = false;
        long until = head.deadlineMs();
        for (Run run : front) {
            broken |= !run.leased() || run.leaseId() != head.leaseId();
            if (broken) {
                park(run, changes);
            } else {
                together.add(run);
                until = run.ackDeferred() ? until : Math.max(until, run.deadlineMs());
            }
        }
        for (Run run : together) {
            if (run.deadlineMs() != until) {
                table.replace(run, run.until(until), changes);
            }
        }
    }

    private void park(Run run, OutstandingTable.Changes changes) {
        table.replace(run, run.parkedAgain(), changes);
    }
}
