package io.raftmq.store.transport.liveness;

import static io.raftmq.store.transport.liveness.ClockWarnings.CONFIRM_NANOS;
import static io.raftmq.store.transport.liveness.ClockWarnings.REPEAT_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.transport.net.NodeAddress;
import org.junit.jupiter.api.Test;

class ClockOffsetTest {
    private static final NodeAddress SELF = new NodeAddress("node", 1);
    private static final long NOW = 1_700_000_000_000L;
    private static final long DAY = 86_400_000;

    @Test
    void oneWrongClockOfThreeShowsOnItsOwnNodeAlone() {
        assertThat(offset(NOW + DAY, NOW, NOW)).isEqualTo(DAY);
        assertThat(offset(NOW - DAY, NOW, NOW)).isEqualTo(-DAY);
        assertThat(offset(NOW, NOW, NOW + DAY)).isZero();
        assertThat(offset(NOW, NOW, NOW - DAY)).isZero();
    }

    @Test
    void twoNodesBothShowTheDifferenceAndOneAloneNone() {
        assertThat(offset(NOW, NOW + DAY)).isEqualTo(-DAY);
        assertThat(offset(NOW)).isZero();
    }

    @Test
    void theWarningNeedsALastingOffsetAndIsRateLimited() {
        ClockWarnings warnings = new ClockWarnings(0);
        assertThat(warnings.check(DAY, CONFIRM_NANOS - 1)).isEmpty();
        assertThat(warnings.check(DAY, CONFIRM_NANOS).orElseThrow()).contains("86400.0 s ahead of");
        assertThat(warnings.check(DAY, REPEAT_NANOS)).isEmpty();
        assertThat(warnings.check(-3_000, CONFIRM_NANOS + REPEAT_NANOS).orElseThrow())
                .contains("3.0 s behind");
        assertThat(warnings.check(ClockWarnings.TOLERANCE_MILLIS, 5 * REPEAT_NANOS))
                .isEmpty();
        assertThat(warnings.check(DAY, 5 * REPEAT_NANOS + 1)).isEmpty();
    }

    private static long offset(long own, long... others) {
        FailureDetector detector = new FailureDetector(1, 1, TimeoutScale.NONE, 0);
        for (int i = 0; i < others.length; i++) {
            NodeAddress peer = new NodeAddress("peer", i + 1);
            detector.onUp(peer, 0);
            detector.onClock(peer, 0, others[i], 0);
        }
        return detector.clockOffsetMillis(SELF, own, 0);
    }
}
