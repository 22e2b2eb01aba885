package io.raftmq.broker.partition.model.group;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/** What holds for every consumer group between two entries. The checks change nothing, not even a cache, and throw {@link AssertionError}. */
public final class GroupInvariants {
    /** Larger tables are scanned less often, so that a check visits about this many runs on average. */
    private static final int RUNS_PER_CHECK = 32;

    /** The cost of opening a scan of the store, in runs. */
    private static final int STORE_SCAN_RUNS = 128;

    /** Beyond this, one scan would stall the event loop, so only the counts are checked against each other. */
    private static final int MAX_SPILLED_RUNS = 4_096;

    private final ConsumerGroup group;
    private final OutstandingTable table;
    private final SpillCounts spilled;
    private final long start;
    private final long end;

    /** For a group whose queue has the offsets [start, end). */
    public GroupInvariants(ConsumerGroup group, long start, long end) {
        this.group = group;
        this.start = start;
        this.end = end;
        table = group.outstanding();
        spilled = group.spilled().counts();
    }

    /** @param round counts the checks of this group, and selects those that scan a large table */
    public void check(long round) {
        checkPositions();
        checkCounts();
        boolean scansStore = spilled.runs() > 0 && spilled.runs() <= MAX_SPILLED_RUNS;
        long cost = table.residentRuns() + (scansStore ? STORE_SCAN_RUNS + spilled.runs() : 0);
        if (round % (1 + cost / RUNS_PER_CHECK) == 0) {
            List<Run> runs = table.residentWithin(Long.MIN_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE);
            checkResident(runs);
            if (scansStore) {
                runs.addAll(checkSpilled(runs));
                runs.sort(Comparator.comparingLong(Run::first));
            }
            checkOrder(runs);
        }
    }

    private void checkPositions() {
        if (group.cursor() == ConsumerGroup.NOT_STARTED) {
            equal("runs without a cursor", table.runs(), 0);
        } else {
            within("cursor", group.cursor(), start, end);
        }
        for (int priority = 1; priority <= ConsumerGroup.MAX_PRIORITY; priority++) {
            within("cursor of a priority", group.cursor(priority), ConsumerGroup.NOT_STARTED, end);
        }
        within("committed offset", group.committedOrNothing().offset(), CommittedOffset.NONE, end);
    }

    private void checkCounts() {
        within(
                "dead letters",
                group.deadLetters().held(),
                0,
                group.deadLetters().next());
        within("spilled runs", spilled.runs(), Long.signum(spilled.messages()), spilled.messages());
        within("spilled parked messages", spilled.parked(), 0, spilled.messages());
        within("spilled lanes", spilled.lanes(), 0, spilled.runs());
        within(
                "tails",
                spilled.tails(),
                0,
                Math.min(spilled.parked(), group.lanes().counts().busy()));
    }

    private void checkResident(List<Run> runs) {
        equal("resident messages", table.residentMessages(), messages(runs, run -> true));
        equal("leased messages", table.leasedMessages(), messages(runs, Run::leased));
        equal("parked messages", group.lanes().residentParkedMessages(), messages(runs, Run::isParked));
        equal(
                "runs by deadline or parked",
                table.waitingRuns() + table.leasedRuns() + group.lanes().residentParkedRuns(),
                runs.size());
        equal(
                "resident lanes",
                group.lanes().resident().size(),
                endsByLane(runs).size());
    }

    /** Returns the spilled runs. */
    private List<Run> checkSpilled(List<Run> resident) {
        SpillStore store = group.spilled().store();
        SpillId id = group.spilled().id();
        List<Run> rows = new ArrayList<>();
        store.runs(id, group.spilled().lowest(), Long.MAX_VALUE, rows::add);
        equal("spilled runs", spilled.runs(), rows.size());
        equal("spilled messages", spilled.messages(), messages(rows, run -> true));
        equal("spilled parked messages", spilled.parked(), messages(rows, Run::isParked));
        equal("spilled leased messages", messages(rows, Run::leased), 0);

        Map<Long, Long> frontEnds = endsByLane(resident);
        long tails = 0;
        long fronts = 0;
        for (long lane : endsByLane(rows).keySet()) {
            List<Run> front = store.lane(id, lane);
            equal("fronts of a lane", (front.isEmpty() ? 0 : 1) + (frontEnds.containsKey(lane) ? 1 : 0), 1);
            frontEnds.putAll(endsByLane(front));
            fronts += front.isEmpty() ? 0 : 1;
            Tail tail = store.tail(id, lane);
            if (tail != null) {
                tails++;
                within("start of a tail", tail.first(), Objects.requireNonNull(frontEnds.get(lane)), end);
            }
        }
        equal("spilled lanes", spilled.lanes(), fronts);
        equal("tails", spilled.tails(), tails);
        return rows;
    }

    /** Runs are disjoint, and no lane begins with a parked run, which nothing would ever deliver. */
    private void checkOrder(List<Run> byOffset) {
        Set<Long> lanes = new HashSet<>();
        long previousEnd = 0;
        for (Run run : byOffset) {
            within("start of a run", run.first(), previousEnd, end);
            within("end of a run", run.end(), run.first() + 1, end);
            boolean head = lanes.add(run.lane());
            if (head && run.isParked()) {
                throw violation("a lane begins with the parked " + run);
            }
            if (group.isLite() && run.lane() != 0 && run.end() > Math.max(start, group.laneCursor(run.lane()))) {
                throw violation("its lane's cursor has not passed " + run);
            }
            if (run.ackDeferred() && (head || !run.leased())) {
                throw violation("no ack can complete " + run);
            }
            previousEnd = run.end();
        }
    }

    private static Map<Long, Long> endsByLane(List<Run> byOffset) {
        Map<Long, Long> ends = new HashMap<>();
        for (Run run : byOffset) {
            if (run.lane() != 0) {
                ends.put(run.lane(), run.end());
            }
        }
        return ends;
    }

    private static long messages(List<Run> runs, Predicate<Run> counted) {
        long messages = 0;
        for (Run run : runs) {
            messages += counted.test(run) ? run.count() : 0;
        }
        return messages;
    }

    private void equal(String what, long actual, long expected) {
        within(what, actual, expected, expected);
    }

    private void within(String what, long actual, long min, long max) {
        if (actual < min || actual > max) {
            throw violation(what + ": " + actual + ", expected " + min + (min == max ? "" : " to " + max));
        }
    }

    private AssertionError violation(String what) {
        return new AssertionError("state invariant violated in group " + group.name() + ": " + what);
    }
}
