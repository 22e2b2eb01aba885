package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.FailureDecider.Failure;
import io.raftmq.broker.partition.decide.common.Checks;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.GroupOpener;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.LaneRecord.DeferAck;
import io.raftmq.broker.partition.format.LedgerRecord;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.format.PartitionRecord.Ack;
import io.raftmq.broker.partition.format.PartitionRecord.ChangeVisibility;
import io.raftmq.broker.partition.format.PartitionRecord.ChangeVisibility.Why;
import io.raftmq.broker.partition.model.deadletter.DeadReason;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.LeaseScope;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.query.MessagePlaces;
import io.raftmq.broker.partition.state.LiteReady;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.QueueIndex;
import io.raftmq.broker.partition.state.scan.GroupQueue;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.LeaseDigest;
import io.raftmq.client.wire.proto.AckRequest;
import io.raftmq.client.wire.proto.AckRun;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Acks, renewals and failures of leased messages; all are committed before they are answered. A lease id speaks for a
 * message until a later lease of it exists; a repeat of what was done before is answered as done. An ack under a lease
 * that was lost with its leader counts; a renewal of such a lease does not, since the message is on offer again; to fail
 * or hand back its messages asks for nothing that is not so already.
 */
final class LeaseDecider {
    private static final int DONE = 0;

    /** What a consumer wants of the leases it names, other than an ack. */
    private enum Wish {
        RENEW,
        FAIL,
        RETURN,
        SUSPEND
    }

    private final Pipeline pipeline;
    private final PartitionState applied;
    private final GroupOpener opener;
    private final MessagePlaces places;
    private final FailureDecider failures;

    private final SkipDecider skip;
    private final LiteOpener lite;

    LeaseDecider(
            Pipeline pipeline,
            PartitionState applied,
            QueueIndex queue,
            GroupOpener opener,
            MessagePlaces places,
            FailureDecider failures,
            LiteOpener lite) {
        this.lite = lite;
        this.places = places;
        this.failures = failures;
        this.pipeline = pipeline;
        this.applied = applied;
        this.opener = opener;
        this.skip = new SkipDecider(pipeline, queue);
    }

    /** @param filtered whether the group has a filter */
    Decision<List<Integer>> decideAck(AckRequest request, boolean filtered, Disposition as, long nowMs) {
        Decision.Refused<List<Integer>> refused =
                Checks.first(pipeline.refused(), Checks.group(request.getGroup()), Checks.runs(request.getRunsList()));
        if (refused != null) {
            return refused;
        }
        ConsumerGroup group = opener.find(request.getGroup());
        if (group == null) {
            return unknownGroup(request.getGroup());
        }
        List<Integer> results = new ArrayList<>();
        List<Run> held = new ArrayList<>();
        List<OffsetRange> done = new ArrayList<>();
        for (AckRun run : request.getRunsList()) {
            results.add(ack(group, run, filtered, request.getExact(), held, done, pipeline.time(nowMs)));
        }
        failures.suspects().clear(group.number(), held);
        List<Run> finished = once(held);
        if (as == Disposition.ACKNOWLEDGED && pipeline.defersAcks()) {
            AckPlan plan = AckPlan.inLaneOrder(group.lanes(), finished);
            finished = plan.finished();
            if (!plan.deferred().isEmpty()) {
                List<OffsetRange> deferred =
                        plan.deferred().stream().map(Run::range).toList();
                pipeline.append(new DeferAck(group.number(), relative(deferred, group.cursor())), pipeline.time(nowMs));
            }
        }
        finished.forEach(part -> add(part.first(), part.count(), done));
        LiteReady ready = group.isLite() ? lite.ready(group) : null;
        if (ready != null) {
            finished.forEach(part -> ready.expectFree(part.lane(), pipeline.time(nowMs)));
        }
        if (done.isEmpty()) {
            return pipeline.afterAll(results);
        }
        List<OffsetRange> ranges = relative(done, group.cursor());
        PartitionRecord record = as == Disposition.ACKNOWLEDGED
                ? new Ack(group.number(), ranges)
                : new LedgerRecord.Dismiss(group.number(), as, ranges);
        return new Decision.Await<>(pipeline.append(record, pipeline.time(nowMs)), results);
    }

    Decision<List<Integer>> decideChange(ChangeInvisibleRequest request, long nowMs) {
        Wish wish = wish(request);
        int least = wish == Wish.RENEW ? Checks.MIN_INVISIBLE_MS : 0;
        Decision.Refused<List<Integer>> refused = Checks.first(
                pipeline.refused(),
                Checks.group(request.getGroup()),
                Checks.within("invisible_ms", request.getInvisibleMs(), least, Checks.MAX_INVISIBLE_MS),
                Checks.note(request.getNote()),
                Checks.runs(request.getRunsList()));
        if (refused != null) {
            return refused;
        }
        ConsumerGroup group = opener.find(request.getGroup());
        if (group == null) {
            return unknownGroup(request.getGroup());
        }
        List<Integer> results = new ArrayList<>();
        List<Run> held = new ArrayList<>();
        for (AckRun run : request.getRunsList()) {
            int before = held.size();
            int result = change(group, run, wish, held);
            if (wish == Wish.RENEW && request.getRenewRest()) {
                result = held.size() > before ? DONE : ErrorCode.LEASE_EXPIRED.id();
            }
            results.add(result);
        }
        List<Run> changed = once(held);
        if (changed.isEmpty()) {
            return pipeline.afterAll(results);
        }
        long time = pipeline.time(nowMs);
        if (wish == Wish.FAIL) {
            failures.failed(group, changed, failure(request), time, nowMs);
            return pipeline.afterAll(results);
        }
        if (wish == Wish.RENEW && request.getAlone()) {
            failures.suspects().begunAlone(group.number(), changed.get(0));
        }
        List<OffsetRange> ranges = new ArrayList<>();
        changed.forEach(part -> add(part.first(), part.count(), ranges));
        // The entry's time may be a little earlier than now, which must not shorten a suspension.
        int delayMs = request.getInvisibleMs() + (wish == Wish.SUSPEND ? (int) Math.max(0, nowMs - time) : 0);
        if (wish == Wish.SUSPEND) {
            failures.suspects().clear(group.number(), changed);
            if (!changed.stream().allMatch(Run::leased)) {
                // A release changes only leased messages, so this moves the end of an earlier suspension.
                pipeline.append(
                        new ChangeVisibility(group.number(), Why.RENEWED, delayMs, relative(ranges, group.cursor())),
                        time);
            }
        }
        ChangeVisibility record = new ChangeVisibility(
                group.number(),
                wish == Wish.RENEW ? Why.RENEWED : Why.RELEASED,
                delayMs,
                relative(ranges, group.cursor()));
        return new Decision.Await<>(pipeline.append(record, time), results);
    }

    private static Wish wish(ChangeInvisibleRequest request) {
        if (request.getFailed()) {
            return Wish.FAIL;
        }
        return request.getSuspend() ? Wish.SUSPEND : request.getInvisibleMs() == 0 ? Wish.RETURN : Wish.RENEW;
    }

    private static Failure failure(ChangeInvisibleRequest request) {
        DeadReason reason = request.getReject() ? DeadReason.REJECTED : DeadReason.FAILED;
        int delayMs = request.getByPolicy() ? Failure.BY_POLICY : request.getInvisibleMs();
        return new Failure(reason, delayMs, request.getNote());
    }

    /** Ranges as records name them: relative to the cursor at replay. */
    static List<OffsetRange> relative(List<OffsetRange> ranges, long cursor) {
        List<OffsetRange> relative = new ArrayList<>(ranges.size());
        for (OffsetRange range : ranges) {
            relative.add(new OffsetRange(range.first() - cursor, range.count()));
        }
        return relative;
    }

    /** Of a message that a request names twice, the record must not speak twice: the second time it would be nobody's. */
    private static List<Run> once(List<Run> parts) {
        List<Run> once = new ArrayList<>(parts.size());
        parts.sort(Comparator.comparingLong(Run::first));
        long end = 0;
        for (Run part : parts) {
            if (part.end() > end) {
                once.add(part.part(end, part.end()));
                end = part.end();
            }
        }
        return once;
    }

    private int ack(
            ConsumerGroup group,
            AckRun run,
            boolean filtered,
            boolean exact,
            List<Run> held,
            List<OffsetRange> done,
            long timeMs) {
        LeaseScope claim = claim(group, run);
        if (claim == null) {
            return ErrorCode.LEASE_EXPIRED.id();
        }
        boolean foreign = claim.foreign();
        held.addAll(claim.held());
        for (OffsetRange lost : claim.lost()) {
            if (exact) {
                foreign = true; // the id may as well be of another group's lease, or of a dead letter's
            } else if (lost.end() - group.cursor() > maxSkip(group)) {
                foreign = true; // no leader leases so far ahead, and all that is skipped has to be looked at
            } else if (filtered && lost.end() > group.cursor()) {
                foreign = true; // what lies before it was not looked at, so it comes again
            } else if (lost.end() > group.cursor() && !skip.isPlain(group, lost.end())) {
                foreign |= skip.over(group, lost, timeMs);
            } else {
                add(lost.first(), lost.count(), done);
            }
        }
        return foreign ? ErrorCode.LEASE_EXPIRED.id() : DONE;
    }

    /** How far beyond the cursor an ack may lie. The table may be fuller than the last leader's, whose latest acks were lost too. */
    private long maxSkip(ConsumerGroup group) {
        long limit = pipeline.limits().maxOutstandingMessages();
        return Math.max(0, Math.min(limit, 2 * limit - group.outstanding().residentMessages()));
    }

    private int change(ConsumerGroup group, AckRun run, Wish wish, List<Run> changed) {
        LeaseScope claim = claim(group, run);
        if (claim == null) {
            return ErrorCode.LEASE_EXPIRED.id();
        }
        boolean foreign = claim.foreign()
                || ((wish == Wish.RENEW || wish == Wish.SUSPEND)
                        && !claim.lost().isEmpty());
        for (Run part : claim.held()) {
            if (part.ackDeferred()) {
                continue; // like any acknowledged message
            }
            if (part.leased() || wish == Wish.FAIL || wish == Wish.SUSPEND) {
                changed.add(part);
            } else if (wish == Wish.RENEW) {
                foreign = true;
            }
        }
        return foreign ? ErrorCode.LEASE_EXPIRED.id() : DONE;
    }

    private @Nullable LeaseScope claim(ConsumerGroup group, AckRun run) {
        GroupQueue queue = places.queueOf(group.name());
        long end = queue == null ? 0 : queue.end();
        if (group.cursor() == ConsumerGroup.NOT_STARTED || run.getFirstOffset() > end - run.getCount()) {
            return null;
        }
        if (run.getCount() > Checks.MAX_MESSAGES && !group.spilled().isEmpty()) {
            return null; // no lease is so long, and all spilled runs in the range would be read
        }
        long most = run.getFirstOffset() + Checks.MAX_MESSAGES; // no receive leases more
        LeaseScope.Horizon horizon = new LeaseScope.Horizon(
                group.isLite() ? 0 : pipeline.firstKnownLease(), // lite leases are never lost
                pipeline.nextLease(),
                end,
                offset -> offset < most && skip.overtook(group, offset));
        return LeaseScope.of(
                group, new OffsetRange(run.getFirstOffset(), run.getCount()), leaseId(group, run), horizon);
    }

    /** Resolves a {@link LeaseDigest}. One that does not match stays negative, and so counts as expired. */
    private static long leaseId(ConsumerGroup group, AckRun run) {
        if (run.getLeaseId() < 0) {
            for (Run part : group.outstanding().within(run.getFirstOffset(), run.getFirstOffset() + 1)) {
                if (part.leaseId() > 0 && LeaseDigest.asId(LeaseDigest.of(part.leaseId())) == run.getLeaseId()) {
                    return part.leaseId();
                }
            }
        }
        return run.getLeaseId();
    }

    private static void add(long first, int count, List<OffsetRange> ranges) {
        int last = ranges.size() - 1;
        if (last >= 0 && ranges.get(last).end() == first) {
            ranges.set(
                    last,
                    new OffsetRange(ranges.get(last).first(), ranges.get(last).count() + count));
        } else {
            ranges.add(new OffsetRange(first, count));
        }
    }

    private static Decision<List<Integer>> unknownGroup(String name) {
        return new Decision.Refused<>(
                ErrorCode.UNKNOWN_GROUP, "group " + name + " has received nothing in this partition", 0);
    }
}
