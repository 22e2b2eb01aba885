package io.raftmq.broker.partition.decide.classic;

import io.raftmq.broker.partition.decide.common.OffsetReads;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.model.QueueAge;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.client.wire.proto.ClassicOrigin;
import io.raftmq.client.wire.proto.ClassicPull;

/** Where a classic group began that has not committed yet. If its queue is split, all filters start there, and so do push consumers after a recovery. */
final class FirstPulls {
    private final Pipeline pipeline;
    private final PartitionState applied;
    private final OffsetReads reads;
    private final LostPositions lost;

    FirstPulls(Pipeline pipeline, PartitionState applied, OffsetReads reads, LostPositions lost) {
        this.pipeline = pipeline;
        this.applied = applied;
        this.reads = reads;
        this.lost = lost;
    }

    boolean beginsGroup(ClassicPull pull, ClassicQueue queue) {
        return isUnknown(queue) && pull.getOrigin() != ClassicOrigin.CLASSIC_CHOSEN && pipeline.keepsClassicPositions();
    }

    static boolean beginsSplit(ClassicPull pull, ClassicQueue queue) {
        return pull.getFilters().getSplit()
                && pull.getFilters().getOwn() != 0
                && !queue.marks().split();
    }

    private static boolean isUnknown(ClassicQueue queue) {
        return queue.offset() == CommittedOffset.NONE && queue.marks().firstPulled() == CommittedOffset.NONE;
    }

    /** A committed offset replaces the mark. */
    static ClassicQueue expire(ClassicQueue queue) {
        return queue.offset() == CommittedOffset.NONE || queue.marks().firstPulled() == CommittedOffset.NONE
                ? queue
                : queue.with(queue.marks().withFirstPulled(CommittedOffset.NONE));
    }

    /** The pull need not be the group's first: messages before it may be unfinished, or have replaced those that a recovery lost. */
    long start(String group, ClassicPull pull, long offset, ClassicQueue queue, long nowMs) {
        long start = pipeline.view().head.logStart();
        long first = lost.mayBeLost(pull, offset, queue, nowMs) ? lost.firstDoubtful() : offset;
        if (pull.getCommitOffset() > 0) {
            first = Math.min(first, pull.getCommitOffset());
        }
        if (!isUnknown(queue)) {
            first = Math.min(first, queue.marks().firstPulled());
        } else if (pull.getOrigin() == ClassicOrigin.CLASSIC_KEPT && mayBeForgotten(start, nowMs)) {
            return start;
        }
        return first > applied.head.endOffset() ? start : Math.max(start, Math.min(first, reads.firstFetched(group)));
    }

    /** A recovery may have lost the mark. Below its feature level only the leader knows, and a young queue is where a new group would begin. */
    private boolean mayBeForgotten(long start, long nowMs) {
        return pipeline.keepsClassicPositions()
                ? lost.arePossible(nowMs)
                : reads.hasInheritedMessages() && isYoung(start);
    }

    /**
     * Whether a push consumer must return to where its group began. A recovery that lost all the group's offsets may also have lost its
     * retries, and that it had other filters. In an old queue without the mark, the start could be a history that it never wanted.
     */
    boolean mustRepeat(String client, long offset, ClassicQueue queue, long nowMs) {
        if (queue.offset() != CommittedOffset.NONE
                || !pipeline.keepsClassicPositions()
                || !lost.isUnverified(client, queue, nowMs)) {
            return false;
        }
        long start = applied.head.logStart();
        return (!isUnknown(queue) || isYoung(start))
                && Math.min(offset, lost.firstDoubtful())
                        > Math.max(start, queue.marks().firstPulled());
    }

    private boolean isYoung(long start) {
        return QueueAge.isYoung(start, applied.head.storedBytes() - applied.head.trimmedBytes());
    }
}
