package io.raftmq.broker.request.metadata;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class TierPreconditionTest {
    @Test
    void aNodeThatIsDownBlocksOnlyTheFirstTieredTopic() {
        assertThatThrownBy(() -> TierPrecondition.decide(List.of(), List.of(3), false))
                .hasMessageContaining("node 3 did not respond");
        assertThatCode(() -> TierPrecondition.decide(List.of(), List.of(3), true))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> TierPrecondition.decide(List.of(1, 2), List.of(3), true))
                .hasMessageContaining("not set on nodes [1, 2]");
    }
}
