package io.raftmq.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RetryPaceTest {
    private static final Duration BACKOFF = Duration.ofMillis(20);

    private final RetryPace pace = new RetryPace(0);

    @Test
    void aHundredRetriesKeepTheirBackoffAndMoreAreSpacedUpToTwoSeconds() {
        List<Duration> pauses =
                Stream.generate(() -> pace.reserve(BACKOFF, 0)).limit(20_000).toList();
        assertThat(pauses.subList(0, 100)).containsOnly(BACKOFF);
        assertThat(pauses.get(4_999)).isEqualTo(Duration.ofSeconds(1));
        assertThat(pauses.get(19_999)).isEqualTo(Duration.ofSeconds(2));

        assertThat(pace.reserve(Duration.ofSeconds(9), 0)).isEqualTo(Duration.ofSeconds(9));
        assertThat(pace.reserve(BACKOFF, Duration.ofSeconds(2).toNanos())).isEqualTo(BACKOFF);
    }
}
