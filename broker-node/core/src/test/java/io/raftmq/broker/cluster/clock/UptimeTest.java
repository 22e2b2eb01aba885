package io.raftmq.broker.cluster.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.cluster.clock.Uptime.Period;
import java.util.List;
import org.junit.jupiter.api.Test;

class UptimeTest {
    private static final long HOUR = 3_600_000;
    private static final long T = 1_000 * HOUR;

    /** The clocks went from T + 10 s back to T, and the last entry was written 4 s later. */
    private static final Period REPEATED = new Period(T, T + 10_000);

    private static final long LAST_ENTRY = T + 4_000;

    @Test
    void aNodeThatMissedAShortStepBackCountsOnlyWhatItSawAfterTheLastEntry() {
        Uptime stoppedAtTheEntry = new Uptime(List.of(new Period(T - HOUR, T + 14_000)));
        Uptime stoppedLater = new Uptime(List.of(new Period(T - HOUR, T + 19_000)));

        assertThat(stoppedAtTheEntry.between(LAST_ENTRY, T + HOUR, REPEATED)).isZero();
        assertThat(stoppedLater.between(LAST_ENTRY, T + HOUR, REPEATED)).isEqualTo(5_000);
    }

    @Test
    void aNodeThatStartedAfterAStepBackCountsTheRepeatedTimes() {
        Uptime uptime = new Uptime(List.of(new Period(T + 1_000, T + 14_000)));

        assertThat(uptime.between(LAST_ENTRY, T + HOUR, REPEATED)).isEqualTo(10_000);
    }
}
