package io.raftmq.chaos.soak;

import static io.raftmq.chaos.nemesis.FaultKind.CPU_SLOW_ALL;
import static io.raftmq.chaos.nemesis.FaultKind.DISK_ERROR;
import static io.raftmq.chaos.nemesis.FaultKind.DISK_FULL;
import static io.raftmq.chaos.nemesis.FaultKind.DISK_SLOW;
import static io.raftmq.chaos.nemesis.FaultKind.DISK_STALL;
import static io.raftmq.chaos.nemesis.FaultKind.POWER_CUT_ALL;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.chaos.machine.CpuQuota;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Power cuts of all nodes at once, throttled CPUs, and disks that are full, broken, stalled and slow, below real processes that take messages in.
 * They take root, loop devices and a few programs: where those are missing it is left out, and says why.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 2, unit = TimeUnit.DAYS)
class MachineIT {
    private static final SharedSchedule POWER_CUTS = new SharedSchedule(
            "power",
            List.of(POWER_CUT_ALL),
            List.of(WorkloadKind.LOG),
            Integer.getInteger("chaos.power.faults", 3),
            1,
            Duration.ofMinutes(Integer.getInteger("chaos.power.minutes", 20)));

    private static final SharedSchedule DISKS = new SharedSchedule(
            "disks",
            List.of(DISK_FULL, DISK_ERROR, DISK_STALL, DISK_SLOW, CPU_SLOW_ALL),
            List.of(WorkloadKind.LOG),
            Integer.getInteger("chaos.disks.faults", 10),
            1,
            Duration.ofMinutes(Integer.getInteger("chaos.disks.minutes", 20)));

    private static ScheduleCluster cluster;

    @BeforeAll
    static void prepare(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
        cluster = new ScheduleCluster(directory, 3, DISKS, POWER_CUTS);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    @Order(1)
    void failingDisksAndThrottledCpusLoseNothing() throws IOException {
        DISKS.holds(cluster);
    }

    @Test
    @Order(2)
    void aStarvedClusterSettlesAfterPauses() throws IOException, InterruptedException {
        assumeTrue(CpuQuota.missing().isEmpty(), () -> CpuQuota.missing().orElseThrow());
        Starvation.requireSettling(cluster.readyFor(DISKS.turn()), Integer.getInteger("chaos.starved.partitions", 12));
    }

    /** Last: the first cut restarts all nodes with rebuilds turned off, which the disk faults need on. */
    @Test
    @Order(3)
    void whatWasAcknowledgedOutlivesThePowerOfAllNodes() throws IOException {
        POWER_CUTS.holds(cluster);
    }
}
