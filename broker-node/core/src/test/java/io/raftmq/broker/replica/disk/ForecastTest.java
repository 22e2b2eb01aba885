package io.raftmq.broker.replica.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ForecastTest {
    private final Forecast forecast = new Forecast();

    @Test
    void growthGivesTheTimeLeftAndWarnsOnceItHasLasted() {
        forecast.add(0, 10_000, 0);
        forecast.add(100, 9_800, 0);
        assertThat(forecast.secondsLeft()).isEqualTo(4_900);
        assertThat(forecast.isSoon()).isFalse();
        forecast.add(1_000, 8_000, 0);
        assertThat(forecast.isSoon()).isTrue();

        forecast.add(1_010, 50_000, 0);
        assertThat(forecast.secondsLeft()).as("space was added").isZero();
        forecast.add(1_020, 40_000, 0);
        assertThat(forecast.secondsLeft()).isEqualTo(40);
    }

    @Test
    void expiredMessagesThatWaitForTheirSegmentAreNoGrowth() {
        forecast.add(0, 10_000, 0);
        forecast.add(1_000, 9_000, 1_000);
        assertThat(forecast.secondsLeft()).isZero();
    }
}
