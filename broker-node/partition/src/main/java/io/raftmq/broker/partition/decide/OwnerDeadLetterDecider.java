package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Checks;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.GroupOpener;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.LedgerRecord;
import io.raftmq.broker.partition.model.deadletter.DeadReason;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.model.ledger.Tally;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.Unfinished;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AddDeadLetterRequest;
import java.util.List;

/**
 * Dead letters of queue-bound and exclusive groups. The partition's owner counts attempts itself and names the message that it
 * gives up on. The committed offset does not move; the owner commits past the message once the letter is committed.
 */
final class OwnerDeadLetterDecider {

    private final Pipeline pipeline;
    private final PartitionState applied;
    private final GroupOpener opener;
    private final DeadLetterDecider deadLetters;
    private final TakeoverDecider takeover;

    OwnerDeadLetterDecider(
            Pipeline pipeline,
            PartitionState applied,
            GroupOpener opener,
            DeadLetterDecider deadLetters,
            TakeoverDecider takeover) {
        this.takeover = takeover;
        this.pipeline = pipeline;
        this.applied = applied;
        this.opener = opener;
        this.deadLetters = deadLetters;
    }

    /** Answers false if the request is a repeat. */
    Decision<Boolean> decide(AddDeadLetterRequest request, long nowMs) {
        Decision.Refused<Boolean> refused = Checks.first(
                pipeline.refused(),
                Checks.group(request.getGroup()),
                Checks.within("epoch", request.getEpoch(), 1, Long.MAX_VALUE),
                Checks.within("offset", request.getOffset(), 0, applied.head.endOffset() - 1),
                Checks.within("attempts", request.getAttempts(), 1, Integer.MAX_VALUE),
                Checks.within("failing_for_ms", request.getFailingForMs(), 0, Long.MAX_VALUE),
                Checks.note(request.getNote()));
        if (refused != null) {
            return refused;
        }
        ConsumerGroup group = opener.find(request.getGroup());
        CommittedOffset stored = group == null ? null : group.committed();
        if (group == null || stored == null || stored.epoch() != request.getEpoch()) {
            return OffsetDecider.fenced(request.getGroup(), request.getEpoch(), stored == null ? 0 : stored.epoch());
        }
        if (stored.resets() != request.getResets()) {
            return OffsetDecider.wasReset(group.name());
        }
        if (group.cursor() != ConsumerGroup.NOT_STARTED && !takeover.isCatchingUp(group)) {
            return new Decision.Refused<>(
                    ErrorCode.WRONG_GROUP_MODE,
                    "group " + group.name() + " consumes in shared mode in this partition",
                    0);
        }
        return add(group, stored, request, nowMs);
    }

    private Decision<Boolean> add(
            ConsumerGroup group, CommittedOffset stored, AddDeadLetterRequest request, long nowMs) {
        long offset = request.getOffset();
        if (offset < stored.offset() || deadLetters.hasLetter(group, offset)) {
            if (stored.resets() > 0
                    && offset >= new Unfinished(pipeline.view(), group).position()
                    && pipeline.keepsLedgers()) {
                // The letter may be from before the reset, which took the message out of the ledger.
                List<Tally> dead = List.of(Tally.all(Disposition.DEAD_LETTERED, offset, offset + 1));
                pipeline.append(new LedgerRecord.Mark(group.number(), dead), pipeline.time(nowMs));
            }
            return pipeline.afterAll(false);
        }
        if (offset < pipeline.view().head.logStart()) {
            return new Decision.Refused<>(
                    ErrorCode.MESSAGE_GONE, "retention has removed the message at offset " + offset, 0);
        }

        long time = pipeline.time(nowMs);
        long firstFailedMs = Math.max(1, time - request.getFailingForMs());
        Run failed = new Run(offset, 1, request.getAttempts(), 0, 0, false, 0, firstFailedMs, 0);
        DeadReason reason = request.getRejected() ? DeadReason.REJECTED : DeadReason.FAILED;
        deadLetters.bury(group, List.of(failed), reason, request.getNote(), time);
        return pipeline.afterAll(true);
    }
}
