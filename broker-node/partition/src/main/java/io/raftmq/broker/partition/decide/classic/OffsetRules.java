package io.raftmq.broker.partition.decide.classic;

import io.raftmq.broker.partition.decide.classic.OffsetClaim.Kind;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.model.group.ClassicMarks;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import org.jspecify.annotations.Nullable;

/** May this client be at this offset? The gateway's half, which says where it goes if not, is {@code PullOffset}. */
final class OffsetRules {
    private static final int MAX_BROADCASTERS = 1_000;

    /** In the order of precedence. */
    enum Verdict {
        /** A lite pull consumer was moved, and may still be committing its old position. */
        BEFORE_MOVE,
        /** Another client holds the lock. */
        LOCKED_OUT,
        /** The offset may be from the history that a recovery lost. */
        POSSIBLY_LOST,
        /** A broadcasting client has never read this queue, and yet is past its start. */
        OF_DELETED_TOPIC,
        /** The client may have come this far with another filter, and passed over wanted messages. */
        OF_OTHER_FILTER,
        /** A reset is pending. */
        BEFORE_RESET,
        /** Another client has ended the reset, and this one has missed it. */
        OF_FORMER_OWNER,
        /** Valid, and the client must be listed so that its later offsets are believed. */
        NEW_READER,
        VALID
    }

    private final Pipeline pipeline;
    private final PartitionState applied;
    private final StaleCommits stale;
    private final LostPositions lost;
    private final FirstPulls firstPulls;
    private final FormerOwners formerOwners;

    OffsetRules(
            Pipeline pipeline,
            PartitionState applied,
            StaleCommits stale,
            LostPositions lost,
            FirstPulls firstPulls,
            FormerOwners formerOwners) {
        this.pipeline = pipeline;
        this.applied = applied;
        this.stale = stale;
        this.lost = lost;
        this.firstPulls = firstPulls;
        this.formerOwners = formerOwners;
    }

    /**
     * Changes nothing. The first row that applies decides; a dash means that the row is not checked. A cell says what the caller does.
     *
     * <pre>
     *   verdict             mark           commit       filter commit   pull      filter pull   detached pull   resume
     *   1 BEFORE_MOVE       movedFrom      ignores      ignores         -         -             -               -
     *   2 LOCKED_OUT        locks          refuses      ignores         refuses   refuses       -               -
     *   3 POSSIBLY_LOST     verified       refuses      -               refuses   -             refuses         -
     *   4 OF_DELETED_TOPIC  broadcasters   -            -               -         -             -               moves
     *   5 OF_OTHER_FILTER   split          resets       ignores         -         refuses       -               -
     *   6 BEFORE_RESET      resetPending   ignores      -               refuses   refuses       -               -
     *   7 OF_FORMER_OWNER   followers      ignores      -               refuses   -             -               -
     *   8 NEW_READER                       -            -               lists     lists         -               lists
     * </pre>
     *
     * Only row 2 applies to a tool's overwrite. While a reset is pending, row 3 applies only to a detached pull.
     *
     * @param queue without expired locks
     * @param split the positions of the group's filters, if this leader has any
     */
    Verdict verdict(OffsetClaim claim, ClassicQueue queue, @Nullable FilterPositions split, long nowMs) {
        if (precedesMove(claim, queue)) {
            return Verdict.BEFORE_MOVE;
        }
        if (!rival(claim, queue).isEmpty()) {
            return Verdict.LOCKED_OUT;
        }
        if (mayBeLost(claim, queue, nowMs)) {
            return Verdict.POSSIBLY_LOST;
        }
        if (isNewBroadcaster(claim, queue)
                && claim.offset() > pipeline.view().head.logStart()) {
            return Verdict.OF_DELETED_TOPIC;
        }
        if (mayBeOfOtherFilter(claim, queue, split)) {
            return Verdict.OF_OTHER_FILTER;
        }
        if (precedesReset(claim, queue, split)) {
            return Verdict.BEFORE_RESET;
        }
        if (isOfFormerOwner(claim, queue, nowMs)) {
            return Verdict.OF_FORMER_OWNER;
        }
        return isNewReader(claim, queue, split, nowMs) ? Verdict.NEW_READER : Verdict.VALID;
    }

    /** Whether the gateway reports a move with this request. Marks came with the feature level of ledgers. */
    boolean reportsMove(ClassicQueueRequest request) {
        return request.getMovedFrom() > 0 && pipeline.keepsLedgers();
    }

    private boolean precedesMove(OffsetClaim claim, ClassicQueue queue) {
        ClassicQueueRequest request = claim.request();
        return StaleCommits.isInDoubt(request, queue) && !reportsMove(request) && !stale.isCurrent(request);
    }

    /** The client whose lock keeps this one out; empty if none. */
    static String rival(OffsetClaim claim, ClassicQueue queue) {
        return switch (claim.kind()) {
            case COMMIT, OVERWRITE, PULL ->
                QueueLocks.rival(queue, claim.client().id(), QueueLocks.WHOLE_QUEUE);
            case FILTER_COMMIT, FILTER_PULL ->
                QueueLocks.rival(queue, claim.client().id(), QueueLocks.filterOf(claim.filters()));
            case DETACHED_PULL, RESUME -> "";
        };
    }

    private boolean mayBeLost(OffsetClaim claim, ClassicQueue queue, long nowMs) {
        String client = claim.client().id();
        boolean push = claim.request().getAction() == ClassicAction.CLASSIC_ADVANCE;
        return switch (claim.kind()) {
            case COMMIT ->
                !queue.resetPending()
                        && !claim.reached()
                        && (lost.mayBeLost(client, claim.offset(), push, queue, nowMs)
                                || (push && firstPulls.mustRepeat(client, claim.offset(), queue, nowMs)));
            case PULL -> !queue.resetPending() && lost.mayBeLost(claim.pull(), claim.offset(), queue, nowMs);
            case DETACHED_PULL -> lost.mayBeLost(claim.pull(), claim.offset(), queue, nowMs);
            case FILTER_COMMIT, FILTER_PULL, OVERWRITE, RESUME -> false;
        };
    }

    /** Where the list cannot be complete, all clients are believed. */
    private boolean isNewBroadcaster(OffsetClaim claim, ClassicQueue queue) {
        if (claim.kind() != Kind.RESUME) {
            return false;
        }
        ClassicMarks marks = queue.marks().withBroadcaster(claim.client().id());
        return pipeline.keepsLedgers()
                && marks.broadcasters().size() <= MAX_BROADCASTERS
                && marks.fit()
                && !marks.equals(queue.marks());
    }

    private boolean mayBeOfOtherFilter(OffsetClaim claim, ClassicQueue queue, @Nullable FilterPositions split) {
        return switch (claim.kind()) {
            case COMMIT ->
                queue.marks().split()
                        && queue.offset() != CommittedOffset.NONE
                        && (split == null || !split.isSoleReader(claim.client().id()));
            case FILTER_COMMIT -> !isReader(claim, split);
            case FILTER_PULL ->
                !isReader(claim, split)
                        && (split == null
                                || !split.isAt(claim.filters().getOwn(), claim.offset(), applied.head.logStart())
                                || split.mustHandOver(claim.pull(), claim.offset(), queue));
            case PULL, DETACHED_PULL, OVERWRITE, RESUME -> false;
        };
    }

    private static boolean isReader(OffsetClaim claim, @Nullable FilterPositions split) {
        return split != null
                && split.isReader(claim.client().id(), claim.filters().getOwn());
    }

    /** A client that pulls from the reset's offset has followed it, unless it still holds earlier messages. */
    private boolean precedesReset(OffsetClaim claim, ClassicQueue queue, @Nullable FilterPositions split) {
        if (!queue.resetPending()) {
            return false;
        }
        boolean prefetched = claim.pull().getPrefetched();
        return switch (claim.kind()) {
            case COMMIT -> true;
            case PULL -> prefetched || claim.offset() != Math.max(queue.offset(), applied.head.logStart());
            case FILTER_PULL -> prefetched && !isReader(claim, split);
            case FILTER_COMMIT, DETACHED_PULL, OVERWRITE, RESUME -> false;
        };
    }

    private boolean isOfFormerOwner(OffsetClaim claim, ClassicQueue queue, long nowMs) {
        return switch (claim.kind()) {
            case COMMIT ->
                FormerOwners.isStale(claim.request(), formerOwners.atCommit(claim.request(), queue, nowMs), nowMs);
            case PULL ->
                !queue.resetPending()
                        && formerOwners.isStale(claim.pull(), claim.offset(), refreshed(claim, queue, nowMs), nowMs);
            case FILTER_COMMIT, FILTER_PULL, DETACHED_PULL, OVERWRITE, RESUME -> false;
        };
    }

    private boolean isNewReader(OffsetClaim claim, ClassicQueue queue, @Nullable FilterPositions split, long nowMs) {
        return switch (claim.kind()) {
            case PULL ->
                queue.resetPending() || FormerOwners.isUnlisted(claim.client(), refreshed(claim, queue, nowMs));
            case FILTER_PULL -> !isReader(claim, split);
            case RESUME -> isNewBroadcaster(claim, queue);
            case COMMIT, FILTER_COMMIT, DETACHED_PULL, OVERWRITE -> false;
        };
    }

    private ClassicQueue refreshed(OffsetClaim claim, ClassicQueue queue, long nowMs) {
        return formerOwners.refresh(queue, claim.pull().getRecreated(), nowMs);
    }
}
