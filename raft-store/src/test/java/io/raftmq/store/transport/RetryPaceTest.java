package io.raftmq.store.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RetryPaceTest {
    private final RetryPace pace = new RetryPace(0);

    @Test
    void fewRetriesKeepTheirIntervalAndThousandsAreSpaced() {
        List<Long> waits =
                Stream.generate(() -> pace.reserve(100, 0)).limit(10_000).toList();
        assertThat(waits.subList(0, 50)).containsOnly(100L);
        assertThat(waits.get(499)).isEqualTo(1_000);
        assertThat(waits.get(9_999)).isEqualTo(20_000);

        assertThat(pace.reserve(100, TimeUnit.SECONDS.toNanos(20))).isEqualTo(100);
    }

    /** JRaft retries after 30 s at the latest, so that many retries reserve slots faster than they pass. */
    @Test
    void aLongOutageLeavesNoBacklogBeyondOneHeartbeatInterval() {
        long round = TimeUnit.SECONDS.toNanos(30);
        for (int rounds = 0; rounds < 10; rounds++) {
            for (int retry = 0; retry < 20_000; retry++) {
                pace.reserve(500, rounds * round);
            }
        }
        assertThat(pace.reserve(100, 10 * round)).isEqualTo(100);
    }
}
