package io.raftmq.chaos.soak;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HealthWatchTest {
    @Test
    void onlyLoadBeyondTheUsualSlowsTheClock() {
        assertThat(HealthWatch.speed(-1, 2)).isOne();
        assertThat(HealthWatch.speed(6, 2)).isOne();
        assertThat(HealthWatch.speed(24, 2)).isEqualTo(0.25);
    }

    @Test
    void readsTheMismatchCounterWithOrWithoutLabels() {
        assertThat(HealthWatch.mismatches(
                        "# TYPE raftmq_state_mismatches_total counter\nraftmq_state_mismatches_total 2.0\n"))
                .isEqualTo(2);
        assertThat(HealthWatch.mismatches("raftmq_state_mismatches_total{node=\"1\"} 3\nraftmq_other_total 7\n"))
                .isEqualTo(3);
    }
}
