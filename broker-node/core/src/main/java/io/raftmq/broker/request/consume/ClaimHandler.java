package io.raftmq.broker.request.consume;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.metrics.ClaimCounters;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.model.claim.ClaimRules.Verdict;
import io.raftmq.broker.partition.result.ClaimAnswer;
import io.raftmq.broker.replica.disk.SendGate;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.broker.request.common.WaitingPoll;
import io.raftmq.broker.request.common.Waits;
import io.raftmq.client.wire.proto.ClaimRequest;
import io.raftmq.client.wire.proto.ClaimResponse;
import io.raftmq.client.wire.proto.ClaimStatus;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** CLAIM: who may process a key now. While another does, the request waits for that to end, if it is patient. */
final class ClaimHandler implements ApiHandler<ClaimRequest> {
    private final PartitionLookup partitions;
    private final SendGate gate;
    private final LongSupplier monotonicNanos;
    private final ClaimCounters counters;

    ClaimHandler(PartitionLookup partitions, SendGate gate, LongSupplier monotonicNanos, ClaimCounters counters) {
        this.partitions = partitions;
        this.gate = gate;
        this.monotonicNanos = monotonicNanos;
        this.counters = counters;
    }

    @Override
    public void handle(Call call, ClaimRequest request) {
        PartitionRuntime partition = partitions.findClaims(
                call, request.getTopicUid(), request.getPartition(), request.getGroup(), request.getKey());
        if (partition != null) {
            long deadline = Waits.deadlineNanos(monotonicNanos.getAsLong(), request.getMaxWaitMs());
            boolean waits = request.getMaxWaitMs() > 0 && !request.getLook();
            new ClaimPoll(call, request, deadline, gate.stateLimit(partition.group()), counters)
                    .submitTo(partition, waits);
        }
    }

    static ClaimResponse response(ClaimAnswer answer) {
        return ClaimResponse.newBuilder()
                .setStatus(status(answer.verdict()))
                .setToken(answer.token())
                .setUntilMs(answer.untilMs())
                .setLeftMs(answer.leftMs())
                .build();
    }

    private static ClaimStatus status(@Nullable Verdict verdict) {
        if (verdict == null) {
            return ClaimStatus.CLAIM_FREE;
        }
        return switch (verdict) {
            case TAKEN, TAKEN_BEFORE -> ClaimStatus.CLAIM_GRANTED;
            case IN_PROGRESS -> ClaimStatus.CLAIM_IN_PROGRESS;
            case SUCCEEDED -> ClaimStatus.CLAIM_SUCCEEDED;
        };
    }

    /** One claimant, until it is answered. Owned by the partition's loop. */
    private static final class ClaimPoll extends WaitingPoll {
        private final ClaimRequest request;
        private final long stateLimit;
        private final ClaimCounters counters;

        ClaimPoll(Call call, ClaimRequest request, long deadlineNanos, long stateLimit, ClaimCounters counters) {
            super(call, deadlineNanos);
            this.request = request;
            this.stateLimit = stateLimit;
            this.counters = counters;
        }

        @Override
        public Attempt attempt(LeaderContext leader, boolean last) {
            leader.leader().room().limit(stateLimit);
            Decision<ClaimAnswer> decision = leader.leader().decideClaim(request, leader.nowMs());
            ClaimAnswer answer = answerIn(decision);
            if (!last && answer != null && answer.verdict() == Verdict.IN_PROGRESS) {
                return waitUntil(answer.untilMs());
            }
            leader.settle(call(), decision, this::response);
            return Attempt.ANSWERED;
        }

        private static @Nullable ClaimAnswer answerIn(Decision<ClaimAnswer> decision) {
            if (decision instanceof Decision.Done<ClaimAnswer> done) {
                return done.answer();
            }
            return decision instanceof Decision.Await<ClaimAnswer> await ? await.answer() : null;
        }

        private ClaimResponse response(ClaimAnswer answer) {
            if (!request.getLook()) {
                counters.claimed(answer.verdict());
            }
            return ClaimHandler.response(answer);
        }
    }
}
