package io.raftmq.broker.tool.promotion;

import static io.raftmq.client.wire.proto.PromotionStep.PROMOTION_PAUSE;
import static io.raftmq.client.wire.proto.PromotionStep.PROMOTION_RENEW;
import static io.raftmq.client.wire.proto.PromotionStep.PROMOTION_RESUME;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.proto.PromotionStep;
import io.raftmq.client.wire.proto.PromotionStepRequest;
import io.raftmq.client.wire.proto.PromotionStepResponse;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PauseLeaseTest {
    private final AtomicLong now = new AtomicLong();
    private final PauseLease lease = new PauseLease(now::get);

    @Test
    void anotherAttemptNeitherTakesNorReleasesIt() {
        assertThat(step(PROMOTION_RENEW, 1, 0).getHolder()).isZero();
        step(PROMOTION_PAUSE, 1, 0);
        assertThat(step(PROMOTION_PAUSE, 2, 0).getHolder()).isEqualTo(1);
        assertThat(step(PROMOTION_RESUME, 2, 0).getHolder()).isEqualTo(1);
    }

    @Test
    void aLatePauseDoesNotPauseAResumedNode() {
        step(PROMOTION_PAUSE, 1, 0);
        step(PROMOTION_RESUME, 1, 0);
        assertThat(step(PROMOTION_PAUSE, 1, 0).getHolder()).isZero();
    }

    @Test
    void onlyOneAttemptReplacesAnAbandonedOne() {
        step(PROMOTION_PAUSE, 1, 0);
        assertThat(step(PROMOTION_PAUSE, 2, 1).getHolder()).isEqualTo(2);
        assertThat(step(PROMOTION_PAUSE, 3, 1).getHolder()).isEqualTo(2);
    }

    @Test
    void itExpiresUnlessItsHolderRenewsIt() {
        step(PROMOTION_PAUSE, 1, 0);
        now.addAndGet(PauseLease.DURATION.toNanos());
        step(PROMOTION_RENEW, 1, 0);
        now.addAndGet(PauseLease.DURATION.toNanos());
        assertThat(step(PROMOTION_RENEW, 2, 0).getHolder()).isEqualTo(1);
        now.incrementAndGet();
        assertThat(step(PROMOTION_PAUSE, 1, 0).getFailure()).contains("heard nothing");
        assertThat(lease.holder()).isZero();
    }

    private PromotionStepResponse step(PromotionStep step, long attempt, long replaces) {
        return lease.apply(PromotionStepRequest.newBuilder()
                        .setStep(step)
                        .setAttempt(attempt)
                        .setReplaces(replaces)
                        .build())
                .build();
    }
}
