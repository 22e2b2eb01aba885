package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Checks;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.GroupOpener;
import io.raftmq.broker.partition.decide.common.OffsetReads;
import io.raftmq.broker.partition.decide.common.OffsetReads.Committer;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.decide.common.ProposedEntry;
import io.raftmq.broker.partition.format.ModeRecord.Acquire;
import io.raftmq.broker.partition.format.PartitionRecord.CommitOffset;
import io.raftmq.broker.partition.format.PartitionRecord.DeleteGroup;
import io.raftmq.broker.partition.format.PartitionRecord.StartShared;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.query.LiteStandings;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.QueueIndex;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AcquireRequest;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.ResetOffsetRequest;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Committed offsets, resets of groups of every mode, and the end of a group. A commit below what is retained is raised to
 * it, one above the end is refused; one by another than the owner is fenced off, and so is one of before a reset. So the
 * consumers of a group need not be stopped to reset it.
 */
final class OffsetDecider {
    private final Pipeline pipeline;
    private final PartitionState applied;
    private final QueueIndex queue;
    private final GroupOpener opener;
    private final OffsetReads reads;
    private final TakeoverDecider takeover;
    private final MemberDecider members;
    private final DeadLetterDecider deadLetters;
    private final LiteDecider lite;

    OffsetDecider(
            Pipeline pipeline,
            PartitionState applied,
            QueueIndex queue,
            GroupOpener opener,
            MemberDecider members,
            TakeoverDecider takeover,
            DeadLetterDecider deadLetters,
            OffsetReads reads,
            LiteDecider lite) {
        this.lite = lite;
        this.reads = reads;
        this.members = members;
        this.deadLetters = deadLetters;
        this.pipeline = pipeline;
        this.applied = applied;
        this.queue = queue;
        this.opener = opener;
        this.takeover = takeover;
    }

    /** @param version of the group's subscriptions, 0 if it is not registered */
    Decision<Long> decideCommit(CommitOffsetRequest request, long version, long nowMs) {
        int metadataBytes = request.getMetadata().getBytes(StandardCharsets.UTF_8).length;
        Decision.Refused<Long> refused = Checks.first(
                pipeline.refused(),
                Checks.group(request.getGroup()),
                Checks.within("offset", request.getOffset(), 0, Long.MAX_VALUE),
                Checks.within("epoch", request.getEpoch(), 0, Long.MAX_VALUE),
                Checks.within("the metadata's length in bytes", metadataBytes, 0, Checks.MAX_METADATA_BYTES));
        if (refused == null) {
            refused = opener.refuseLiteOffsets(request.getGroup());
        }
        if (refused != null) {
            return refused;
        }
        long end = applied.head.endOffset();
        if (request.getOffset() > end) {
            return new Decision.Refused<>(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "offset " + request.getOffset() + " is beyond the end offset " + end,
                    0);
        }
        long offset = Math.max(request.getOffset(), pipeline.view().head.logStart());
        if (!request.getMember().isEmpty()) {
            return members.decideCommit(request, offset, version, nowMs);
        }
        CommittedOffset stored = committed(request.getGroup());
        if (request.getEpoch() != stored.epoch()) {
            return fenced(request.getGroup(), request.getEpoch(), stored.epoch());
        }
        if (request.hasResets() && request.getResets() != stored.resets()) {
            return wasReset(request.getGroup());
        }
        CommittedOffset wanted = new CommittedOffset(offset, stored.epoch(), stored.resets(), request.getMetadata());
        return wanted.equals(stored) && isFresh(request.getGroup(), nowMs)
                ? pipeline.afterAll(offset)
                : commit(request.getGroup(), wanted, version, nowMs);
    }

    /** Whether the last commit is so new that the same need not be written down again to keep the group. */
    private boolean isFresh(String name, long nowMs) {
        ConsumerGroup group = opener.find(name);
        return group != null && pipeline.time(nowMs) - group.committedMs() < MemberDecider.TOUCH_MS;
    }

    /** Whether the epoch is what the metadata gave to who asks was looked at before. */
    Decision<CommittedOffset> decideAcquire(AcquireRequest request, long version, long nowMs) {
        Decision.Refused<CommittedOffset> refused = Checks.first(
                pipeline.refused(),
                Checks.group(request.getGroup()),
                Checks.within("epoch", request.getEpoch(), 1, Long.MAX_VALUE));
        if (refused == null) {
            refused = takeover.toOffsets(request.getGroup(), request.getEpoch(), version, nowMs);
        }
        if (refused != null) {
            return refused;
        }
        CommittedOffset stored = committed(request.getGroup());
        if (request.getEpoch() < stored.epoch()) {
            return fenced(request.getGroup(), request.getEpoch(), stored.epoch());
        }
        if (request.getEpoch() == stored.epoch()) {
            return pipeline.afterAll(stored);
        }
        long time = pipeline.time(nowMs);
        ConsumerGroup group = opener.findOrOpen(request.getGroup(), version, time);
        if (group == null) {
            return opener.tooManyGroups();
        }
        ProposedEntry entry = pipeline.append(new Acquire(group.number(), request.getEpoch()), time);
        return new Decision.Await<>(entry, stored.ownedBy(request.getEpoch()));
    }

    Decision<Long> decideReset(ResetOffsetRequest request, GroupMode mode, long version, long nowMs) {
        Decision.Refused<Long> refused = Checks.first(pipeline.refused(), Checks.group(request.getGroup()));
        if (refused != null) {
            return refused;
        }
        if (request.getToCase() == ResetOffsetRequest.ToCase.TO_NOT_SET) {
            return new Decision.Refused<>(ErrorCode.INVALID_ARGUMENT, "specify the position to reset the group to", 0);
        }
        long offset = target(request);
        if (opener.isLite(request.getGroup())) {
            return resetLite(request, mode, offset, version, nowMs);
        } else if (request.hasLiteTopic()) {
            return new Decision.Refused<>(
                    ErrorCode.WRONG_GROUP_MODE,
                    "group " + request.getGroup() + " does not subscribe to single lite topics",
                    0);
        }
        return switch (mode) {
            case SHARED -> resetShared(request.getGroup(), offset, version, nowMs);
            case BROADCAST -> members.decideReset(request.getGroup(), offset, nowMs);
            case QUEUE_BOUND, EXCLUSIVE, UNRECOGNIZED ->
                commit(request.getGroup(), committed(request.getGroup()).resetTo(offset), version, nowMs);
        };
    }

    Decision<Boolean> decideDelete(String name, long nowMs) {
        Decision.Refused<Boolean> refused = pipeline.refused();
        if (refused != null) {
            return refused;
        }
        ConsumerGroup group = opener.find(name);
        long time = pipeline.time(nowMs);
        reads.forget(name);
        return group == null || !deadLetters.clear(group, time)
                ? pipeline.afterAll(false)
                : new Decision.Await<>(pipeline.append(new DeleteGroup(group.number()), time), true);
    }

    static <A> Decision<A> wasReset(String group) {
        return new Decision.Refused<>(
                ErrorCode.POSITION_RESET, "the offset of group " + group + " was reset: fetch the offset again", 0);
    }

    static <A> Decision<A> fenced(String group, long epoch, long owner) {
        String who = epoch == 0 ? "a consumer without an epoch" : "the consumer with epoch " + epoch;
        return new Decision.Refused<>(
                ErrorCode.FENCED,
                who + " does not own the partition in group " + group + "; the current owner has epoch " + owner,
                0);
    }

    private Decision<Long> resetLite(
            ResetOffsetRequest request, GroupMode mode, long offset, long version, long nowMs) {
        String name = request.getGroup();
        if (mode != GroupMode.SHARED) {
            return new Decision.Refused<>(
                    ErrorCode.UNKNOWN_GROUP,
                    "group " + name + " has had no lite consumer yet, so there is nothing to reset",
                    0);
        }
        ConsumerGroup group = Objects.requireNonNull(opener.findOrOpen(name, version, pipeline.time(nowMs)));
        if (request.hasLiteTopic()) {
            // Going back must not drop the retries that have outlived retention.
            boolean toStart =
                    !request.hasLatest() && offset == pipeline.view().head.logStart();
            return lite.decideMove(name, request.getLiteTopic(), toStart ? 0 : offset, nowMs);
        }
        LiteStandings standings = new LiteStandings(applied);
        if (standings.isCostlyToCount(name, offset)
                || standings.isCostlyToCount(name, Math.min(offset, group.cursor()))) {
            return Checks.refusal("group " + name + " has positions in more than " + LiteStandings.MAX_COUNTED_CURSORS
                    + " lite topics of this partition, too many to account for this reset in one step:"
                    + " reset single lite topics, or pause the group and reset it to earliest first");
        }
        return resetShared(name, offset, version, nowMs);
    }

    private Decision<Long> resetShared(String name, long offset, long version, long nowMs) {
        long time = pipeline.time(nowMs);
        ConsumerGroup group = opener.findOrOpen(name, version, time);
        if (group == null) {
            return opener.tooManyGroups();
        }
        takeover.toLeases(group, time);
        return new Decision.Await<>(pipeline.append(new StartShared(group.number(), offset), time), offset);
    }

    private CommittedOffset committed(String name) {
        ConsumerGroup group = opener.find(name);
        CommittedOffset stored = group == null ? null : group.committed();
        return stored == null ? CommittedOffset.NOTHING : stored;
    }

    private Decision<Long> commit(String name, CommittedOffset wanted, long version, long nowMs) {
        long time = pipeline.time(nowMs);
        ConsumerGroup group = opener.findOrOpen(name, version, time);
        if (group == null) {
            return opener.tooManyGroups();
        }
        CommitOffset record = new CommitOffset(group.number(), wanted);
        if (wanted.resets() != committed(name).resets()) {
            reads.forget(name);
            if (version > 0 || group.isCatchingUp()) {
                takeover.beforeReset(group, wanted.offset(), time);
            }
            return new Decision.Await<>(pipeline.append(record, time), wanted.offset());
        }
        Decision.Refused<Long> refused = takeover.beforeCommit(group, wanted.offset(), time);
        if (refused != null) {
            return refused;
        }
        Committer by = wanted.epoch() == 0 ? Committer.PULL : Committer.OWNER;
        return new Decision.Await<>(reads.commit(group, wanted.offset(), by, record, time), wanted.offset());
    }

    private long target(ResetOffsetRequest request) {
        long start = pipeline.view().head.logStart();
        long end = applied.head.endOffset();
        long offset = switch (request.getToCase()) {
            case LATEST -> end;
            case TIME_MS ->
                queue.firstWhere(batch -> pipeline.timeline().toClock(batch.storeTimeMs()) >= request.getTimeMs());
            case OFFSET -> request.getOffset();
            case EARLIEST, TO_NOT_SET -> start;
        };
        return Math.max(start, Math.min(end, offset));
    }
}
