package io.raftmq.broker.replica.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimerPaceTest {
    private final TimerPace pace = new TimerPace();

    @ParameterizedTest
    @CsvSource({"1,1008", "3,1024", "60000,1050"})
    void thePauseFollowsTheCommitLatencyUpToItsLimit(long tookMs, long resumeMs) {
        pace.applied(tookMs);
        pace.fired(1_000, false);

        assertThat(pace.fireAtMs(1_001)).isEqualTo(resumeMs);
        assertThat(pace.isPaused(resumeMs - 1)).isTrue();
        assertThat(pace.isPaused(resumeMs)).isFalse();
        assertThat(pace.fireAtMs(2_000)).isEqualTo(2_000);
    }

    @Test
    void aBurstIsNotSlowed() {
        pace.applied(100);
        pace.fired(1_000, true);

        assertThat(pace.isPaused(1_000)).isFalse();
    }
}
