package io.raftmq.store.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CopyPaceTest {
    private long nanos = -5;

    @Test
    void copiesShareTheRateAndIdleTimeEarnsNothing() {
        CopyPace pace = new CopyPace(1_000_000, () -> nanos);
        assertThat(pace.charge(500_000)).isEqualTo(500);
        assertThat(pace.charge(500_000)).isEqualTo(1_000);
        nanos += TimeUnit.MILLISECONDS.toNanos(400);
        assertThat(pace.charge(0)).isEqualTo(600);
        nanos += TimeUnit.HOURS.toNanos(1);
        assertThat(pace.charge(250_000)).isEqualTo(250);
    }

    @Test
    void zeroIsNoLimit() {
        assertThat(new CopyPace(0, () -> nanos).charge(Integer.MAX_VALUE)).isZero();
    }

    @Test
    void aNewRateAppliesAtOnce() {
        CopyPace pace = new CopyPace(1_000, () -> nanos);
        assertThat(pace.charge(1_000_000)).isEqualTo(1_000_000);
        pace.rate(1_000_000);
        assertThat(pace.charge(1_000_000)).isEqualTo(1_000);
    }
}
