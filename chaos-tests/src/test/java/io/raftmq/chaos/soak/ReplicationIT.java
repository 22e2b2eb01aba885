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

/** Large replicas that move, lag, rot and lose their disks while leaders are killed. Without root no disk hangs. */
class ReplicationIT {
    /** The faults of one strike of each kind. */
    private static final int ONE_TURN = 37;

    private static final SharedSchedule LARGE_LOGS = new SharedSchedule(
            "replication",
            5,
            FaultKind.replication(),
            List.of(WorkloadKind.LOG, WorkloadKind.GROUP),
            Integer.getInteger("chaos.replication.faults", ONE_TURN),
            20,
            Duration.ofMinutes(Integer.getInteger("chaos.replication.minutes", 12)));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 2, unit = TimeUnit.DAYS)
    void nothingIsLostAndAHealthyMajorityServes() throws IOException {
        LARGE_LOGS.holds(directory);
    }
}
