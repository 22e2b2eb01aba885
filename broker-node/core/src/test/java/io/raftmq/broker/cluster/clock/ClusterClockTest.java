package io.raftmq.broker.cluster.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterClockTest {
    private static final long DAY_MS = 86_400_000;

    @Test
    void aWrongClockStaysOutvotedWhileOnlyOneOtherNodeIsAlive(@TempDir Path directory) {
        AtomicBoolean tie = new AtomicBoolean();
        try (ClusterClock clock =
                new ClusterClock(directory, nearMs -> tie.get() ? nearMs : System.currentTimeMillis() + DAY_MS)) {
            long agreedMs = clock.nowMs();
            tie.set(true);

            assertThat(clock.nowMs()).isBetween(agreedMs, agreedMs + DAY_MS / 2);
        }
    }
}
