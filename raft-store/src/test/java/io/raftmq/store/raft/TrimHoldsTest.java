package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TrimHoldsTest {
    @Test
    void theLowestHoldLimitsATrimUntilItMovesOrExpires() {
        AtomicLong nanos = new AtomicLong();
        TrimHolds holds = new TrimHolds(nanos::get);
        holds.hold("a", 10, Duration.ofNanos(100));
        holds.hold("b", 30, Duration.ofNanos(200));
        assertThat(holds.firstKept(5)).isEqualTo(5);
        assertThat(holds.firstKept(50)).isEqualTo(10);
        holds.hold("a", 20, Duration.ofNanos(100));
        assertThat(holds.firstKept(50)).isEqualTo(20);
        nanos.set(100);
        assertThat(holds.firstKept(50)).isEqualTo(30);
        holds.release("b");
        assertThat(holds.firstKept(50)).isEqualTo(50);
    }
}
