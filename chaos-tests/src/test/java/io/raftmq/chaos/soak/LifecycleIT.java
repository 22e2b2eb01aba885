package io.raftmq.chaos.soak;

import io.raftmq.chaos.nemesis.FaultKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Consumers and topics come and go on three nodes, which are killed in turn with the leaders that they hold. */
class LifecycleIT {
    private static final SharedSchedule KILLS = new SharedSchedule(
            "lifecycle",
            3,
            List.of(FaultKind.KILL),
            List.of(WorkloadKind.LIFECYCLE),
            Integer.getInteger("chaos.lifecycle.faults", 2),
            2,
            Duration.ofMinutes(Integer.getInteger("chaos.lifecycle.minutes", 5)));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 2, unit = TimeUnit.DAYS)
    void nothingIsMissedDeadLetteredUnseenOrLeftLeased() throws IOException {
        KILLS.holds(directory);
    }
}
