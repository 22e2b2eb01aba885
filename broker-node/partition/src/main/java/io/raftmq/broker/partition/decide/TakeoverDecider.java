package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.classic.OffsetTakeover;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.DeferredOffsets;
import io.raftmq.broker.partition.decide.common.GroupOpener;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.LedgerRecord;
import io.raftmq.broker.partition.format.PartitionRecord.CommitOffset;
import io.raftmq.broker.partition.format.PartitionRecord.StartShared;
import io.raftmq.broker.partition.format.TakeoverRecord.ToLeases;
import io.raftmq.broker.partition.format.TakeoverRecord.ToOffsets;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.deadletter.DeadLetter;
import io.raftmq.broker.partition.model.deadletter.DeadReason;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.result.FetchRange;
import io.raftmq.broker.partition.state.Unfinished;
import io.raftmq.client.wire.ErrorCode;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts a group's progress when the first request of another kind of consumer arrives. The metadata decides who may consume. A
 * conversion loses nothing at any time, so it need not be coordinated with the metadata or with other partitions.
 *
 * <p>An offset cannot express the gaps that acks leave. Consumers that read by offset therefore start at the oldest outstanding
 * message and <em>catch up</em>: the cursor and the table stay, fetches pass over what was acked, and commits ack the rest.
 */
final class TakeoverDecider implements OffsetTakeover {
    private static final int MAX_BURIED = 100_000;
    private static final int RUNS_AT_ONCE = 1_000;
    private static final int RETRY_MS = 1_000;

    private final Pipeline pipeline;
    private final GroupOpener opener;
    private final DeferredOffsets deferred;
    private final DeadLetterDecider deadLetters;
    private final BooleanSupplier allowed;

    TakeoverDecider(
            Pipeline pipeline,
            GroupOpener opener,
            DeferredOffsets deferred,
            DeadLetterDecider deadLetters,
            BooleanSupplier allowed) {
        this.pipeline = pipeline;
        this.opener = opener;
        this.deferred = deferred;
        this.deadLetters = deadLetters;
        this.allowed = allowed;
    }

    /** Prepares the group for a request of a consumer that takes leases. */
    void toLeases(ConsumerGroup group, long time) {
        deferred.store(group.name(), time);
        CommittedOffset committed = group.committed();
        if (committed != null
                && (committed.epoch() > 0 || (group.cursor() == ConsumerGroup.NOT_STARTED && committed.offset() >= 0))
                && !DeadLetterNames.isReader(group.name())
                && allowed.getAsBoolean()) {
            pipeline.append(new ToLeases(group.number()), time);
        }
    }

    /** Whether a consumer that reads by offset with that epoch needs {@link #toOffsets} first. */
    @Override
    public boolean isOfOtherKind(@Nullable ConsumerGroup group, long epoch) {
        if (group == null) {
            return false;
        }
        long owner = group.committedOrNothing().epoch();
        return (owner == 0 ? group.cursor() != ConsumerGroup.NOT_STARTED : epoch == ClassicQueue.EPOCH && owner > epoch)
                && allowed.getAsBoolean();
    }

    /**
     * Prepares the group for a request of a consumer that reads by offset. This counts as a reset, which voids whatever position
     * such a consumer remembers.
     *
     * @param version of the group's subscriptions, as this node knows it
     * @return why the request must be refused, or null
     */
    @Override
    public <A> Decision.@Nullable Refused<A> toOffsets(String name, long epoch, long version, long nowMs) {
        Decision.Refused<A> lite = opener.refuseLiteOffsets(name);
        ConsumerGroup group = opener.find(name);
        if (lite != null || group == null || !isOfOtherKind(group, epoch)) {
            return lite;
        }
        if (version < group.subscriptionVersion()) {
            return new Decision.Refused<>(
                    ErrorCode.BUSY, "this node does not yet know the latest change of group " + name, RETRY_MS);
        }
        long time = pipeline.time(nowMs);
        if (!buryUnreachable(group, time)) {
            return stillBurying(group);
        }
        opener.findOrOpen(name, version, time);
        long unreached = new Unfinished(pipeline.view(), group).firstUnreached();
        if (unreached < group.cursor()) {
            // The table does not list those, so the reader gets everything from there.
            beforeReset(group, Math.min(unreached, nextUnfinished(group, 0)), time);
        }
        CommittedOffset before = group.committedOrNothing();
        long offset = group.cursor() == ConsumerGroup.NOT_STARTED ? before.offset() : nextUnfinished(group, 0);
        long resets = before.resets() + (offset == CommittedOffset.NONE ? 0 : 1);
        pipeline.append(
                new CommitOffset(group.number(), new CommittedOffset(offset, ClassicQueue.EPOCH, resets, "")), time);
        if (group.isCatchingUp() && offset == group.cursor()) {
            pipeline.append(new ToOffsets(group.number()), time);
        }
        return null;
    }

    /**
     * Brings the table of a group that is catching up in line with an offset that is about to be stored.
     *
     * @return why the commit must be refused, or null
     */
    @Override
    public <A> Decision.@Nullable Refused<A> beforeCommit(ConsumerGroup group, long offset, long time) {
        long from = group.committedOrNothing().offset();
        if (!isCatchingUp(group) || offset == from) {
            return null;
        }
        if (!buryUnreachable(group, time)) {
            return stillBurying(group);
        }
        if (offset < from) {
            beforeReset(group, offset, time);
            return null;
        }
        long to = Math.min(offset, group.cursor());
        for (List<Run> read = runs(group, 0, to); !read.isEmpty(); read = runs(group, 0, to)) {
            List<OffsetRange> ranges = read.stream().map(Run::range).toList();
            pipeline.append(
                    new LedgerRecord.Dismiss(
                            group.number(), Disposition.COMMITTED, LeaseDecider.relative(ranges, group.cursor())),
                    time);
        }
        if (to == group.cursor()) {
            pipeline.append(new ToOffsets(group.number()), time);
        }
        return null;
    }

    /** Drops the cursor and the table of a group that is to read everything from an offset on. */
    void beforeReset(ConsumerGroup group, long offset, long time) {
        if (group.cursor() != ConsumerGroup.NOT_STARTED && allowed.getAsBoolean()) {
            pipeline.append(new StartShared(group.number(), offset), new ToOffsets(group.number()), time);
        }
    }

    boolean isCatchingUp(ConsumerGroup group) {
        return group.isCatchingUp() && allowed.getAsBoolean();
    }

    /** What a fetch of the group from that offset may return. */
    FetchRange unfinished(String name, long from) {
        ConsumerGroup group = opener.find(name);
        if (group == null
                || !isCatchingUp(group)
                || from >= group.cursor()
                || from < group.committedOrNothing().offset()) {
            return new FetchRange(from, Long.MAX_VALUE);
        }
        long first = nextUnfinished(group, from);
        long end = first;
        for (Run run : runs(group, first, Math.min(group.cursor(), first + RUNS_AT_ONCE))) {
            if (run.first() == end) {
                end = run.end();
            }
        }
        return new FetchRange(first, end == group.cursor() ? Long.MAX_VALUE : end);
    }

    private static long nextUnfinished(ConsumerGroup group, long from) {
        List<Run> next = group.outstanding().within(from, group.cursor(), 1);
        return next.isEmpty() ? group.cursor() : next.get(0).first();
    }

    /** No fetch reaches the retries that have outlived retention, so they become dead letters. False if some are left for a later request. */
    private boolean buryUnreachable(ConsumerGroup group, long time) {
        long start = pipeline.view().head.logStart();
        long buried = 0;
        for (List<Run> old = runs(group, 0, start); !old.isEmpty(); old = runs(group, 0, start)) {
            if (buried >= MAX_BURIED) {
                return false;
            }
            buried += old.stream().mapToLong(Run::count).sum();
            deadLetters.bury(group, old, DeadReason.FAILED, DeadLetter.NOTE_UNREACHABLE, time);
        }
        return true;
    }

    private static List<Run> runs(ConsumerGroup group, long from, long to) {
        return from < to ? group.outstanding().within(from, to, RUNS_AT_ONCE) : List.of();
    }

    private static <A> Decision.Refused<A> stillBurying(ConsumerGroup group) {
        return new Decision.Refused<>(
                ErrorCode.BUSY,
                "the retries of group " + group.name()
                        + " that outlived retention are being moved to its dead letter queue; retry later",
                RETRY_MS);
    }
}
