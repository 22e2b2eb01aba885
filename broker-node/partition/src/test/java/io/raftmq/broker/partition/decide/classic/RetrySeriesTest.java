package io.raftmq.broker.partition.decide.classic;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.common.Now;
import org.junit.jupiter.api.Test;

class RetrySeriesTest {
    private final RetrySeries series = new RetrySeries();

    private boolean holdsFetch(String group, long ms) {
        return series.holdFetch(group, new Now(ms, ms)) != null;
    }

    @Test
    void onlyItsOwnGroupWaitsAndOnlyForAMoment() {
        series.adopting("g", new Now(0, 0));

        assertThat(holdsFetch("g", 199)).isTrue();
        assertThat(holdsFetch("g", 200)).isFalse();
        assertThat(holdsFetch("other", 0)).isFalse();
    }

    @Test
    void anEndlessSeriesLetsFetchesThroughHalfOfTheTime() {
        for (long ms = 0; ms < 15_000; ms += 100) {
            series.adopting("g", new Now(ms, ms));
            assertThat(holdsFetch("g", ms)).as("at %d ms", ms).isEqualTo(ms < 5_000 || ms >= 10_000);
        }
    }
}
