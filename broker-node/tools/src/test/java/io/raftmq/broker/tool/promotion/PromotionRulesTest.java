package io.raftmq.broker.tool.promotion;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.wire.proto.PromoteSiteRequest;
import io.raftmq.client.wire.proto.PromotionStepResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class PromotionRulesTest {
    private static final PromoteSiteRequest REQUEST = PromoteSiteRequest.getDefaultInstance();

    @Test
    void whatOnlyTheCommandReachesRefusesUnlessItIsAllowed() {
        PromoteSiteRequest reached = REQUEST.toBuilder().addAnswering("a1:9711").build();
        assertThatThrownBy(() -> PromotionRules.requirePromotable(2, reached, List.of()))
                .hasMessageContainingAll("a1:9711", "by this command", "--allow-reachable");
        PromotionRules.requirePromotable(
                2, reached.toBuilder().setAllowReachable(true).build(), List.of());
    }

    private final PromotionStepResponse.Builder coordinator =
            PromotionStepResponse.newBuilder().setNodeId(4).setClusterId("c");
    private final PromotionStepResponse.Builder other =
            PromotionStepResponse.newBuilder().setNodeId(5).setClusterId("c");

    @Test
    void oneNodeThatReachesTheOtherSiteRefusesEvenAStoredPlan() {
        coordinator.setPendingClusterId("c.1");
        assertThatCode(this::decide).doesNotThrowAnyException();
        other.addAnswering("east1:9711");
        assertThatThrownBy(this::decide).hasMessageContaining("answers at east1:9711 (checked from node 5)");
    }

    @Test
    void aPlanThatHasChangedAStoreIsFinishedAlthoughTheOtherSiteAnswers() {
        other.addAnswering("east1:9711");
        coordinator.setPendingClusterId("c.1").setStarted(true);
        assertThatCode(this::decide).doesNotThrowAnyException();
        coordinator.setStarted(false);
        other.setClusterId("c.1");
        assertThatCode(this::decide).doesNotThrowAnyException();
    }

    @Test
    void aNodeThatWasLeftOutCannotPauseThePromotedSite() {
        coordinator.setPendingClusterId("c.1").setStarted(true);
        other.setClusterId("c.1.2");
        assertThatThrownBy(this::decide).hasMessageContaining("send the command to node 5");
    }

    private void decide() {
        PromotionRules.requirePromotable(4, REQUEST, List.of(coordinator.build(), other.build()));
    }
}
