package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.state.PartitionHead;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.client.wire.ErrorCode;

/** Seals a partition that owes no message, so that no leader acknowledges a send between that check and the deletion of its topic. */
public final class SealDecider {
    private static final int RETRY_AFTER_MS = 100;

    private final Pipeline pipeline;

    SealDecider(Pipeline pipeline) {
        this.pipeline = pipeline;
    }

    /** Whether a seal is committed. */
    public boolean isSealed() {
        return isSettled() && pipeline.view().head.isSealed();
    }

    /** Whether the partition has had messages, all of which are deleted or committed by {@code reader}, and has no other group. */
    public boolean isDrained(String reader) {
        if (!isSettled() || !pipeline.keepsLedgers()) {
            return false;
        }
        PartitionState state = pipeline.view();
        PartitionHead head = state.head;
        ConsumerGroup group = state.groups.find(reader, head.logStart());
        long committed = group == null ? 0 : group.committedOrNothing().offset();
        boolean mirrored = state.groups.find(DeadLetterNames.ofMirror(reader), head.logStart()) != null;
        return head.endOffset() > 0
                && Math.max(head.logStart(), committed) == head.endOffset()
                && head.held().timed() + head.held().half() == 0
                && state.groups.size() == (group == null ? 0 : 1) + (mirrored ? 1 : 0)
                && (group == null
                        || group.outstanding().messages() + group.deadLetters().held() == 0);
    }

    /** Answers false if the partition is not {@linkplain #isDrained drained}. */
    public Decision<Boolean> seal(String reader, long nowMs) {
        return isDrained(reader)
                ? new Decision.Await<>(pipeline.append(new PartitionRecord.Seal(), pipeline.time(nowMs)), true)
                : new Decision.Done<>(false);
    }

    static <A> Decision<A> refusal() {
        return new Decision.Refused<>(
                ErrorCode.BUSY,
                "this unused topic is being deleted, and is created again when needed; retry later",
                RETRY_AFTER_MS);
    }

    private boolean isSettled() {
        return pipeline.refused() == null && pipeline.isIdle();
    }
}
