package io.raftmq.broker.gateway.remoting.consume;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class StalledResetsTest {
    private static final long PATIENCE = StalledResets.Pending.PATIENCE_NANOS;

    private final StalledResets.Pending pending = new StalledResets.Pending();

    @Test
    void onlyQueuesThatStayBehindTheSameResetAreToldAndOnlyOnce() {
        for (int queue = 0; queue < 4; queue++) {
            assertThat(pending.seen(queue, 7, 0)).isFalse();
        }
        pending.followed(2);

        assertThat(pending.seen(0, 7, PATIENCE - 1)).isFalse();
        assertThat(pending.seen(0, 7, PATIENCE)).isTrue();
        assertThat(pending.seen(1, 7, PATIENCE)).as("joins the same request").isFalse();
        pending.seen(2, 7, PATIENCE);
        pending.seen(3, 9, PATIENCE);
        assertThat(pending.takeOverdue()).isEqualTo(Map.of(0, 7L, 1, 7L));

        assertThat(pending.seen(0, 7, 2 * PATIENCE)).isFalse();
        assertThat(pending.seen(0, 7, PATIENCE + StalledResets.Pending.REPEAT_NANOS))
                .isTrue();
    }
}
