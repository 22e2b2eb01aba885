package io.raftmq.broker.tool.promotion;

import io.raftmq.client.wire.proto.PromotionStep;
import io.raftmq.client.wire.proto.PromotionStepRequest;
import io.raftmq.client.wire.proto.PromotionStepResponse;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Which attempt at a promotion may use this node. The lease expires if its coordinator dies. Not thread-safe. */
final class PauseLease {
    static final Duration DURATION = Duration.ofSeconds(30);

    private final LongSupplier nanoClock;
    private long holder;
    private int coordinator;
    private long renewedAt;
    private long ended;
    private String failure = "";

    PauseLease(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    PromotionStepResponse.Builder apply(PromotionStepRequest request) {
        long attempt = request.getAttempt();
        boolean free = holder() == 0 || holder == request.getReplaces();
        if (request.getStep() == PromotionStep.PROMOTION_PAUSE && free && attempt != ended) {
            holder = attempt;
            coordinator = request.getCoordinator();
        }
        if (attempt == holder) {
            renewedAt = nanoClock.getAsLong();
            if (request.getStep() == PromotionStep.PROMOTION_RESUME) {
                end("");
            }
        }
        return PromotionStepResponse.newBuilder()
                .setHolder(holder)
                .setHolderNode(coordinator)
                .setFailure(attempt == ended ? failure : "");
    }

    /** 0 if there is none. */
    long holder() {
        if (holder != 0 && nanoClock.getAsLong() - renewedAt > DURATION.toNanos()) {
            end("it heard nothing from node " + coordinator + " for " + DURATION.toSeconds() + " s");
        }
        return holder;
    }

    /** @param why for the holder, which cannot take the lease again */
    void end(String why) {
        ended = holder;
        failure = why;
        holder = 0;
    }
}
