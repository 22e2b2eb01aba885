package io.raftmq.chaos.soak;

import static io.raftmq.chaos.nemesis.FaultKind.CLOCK;
import static io.raftmq.chaos.nemesis.FaultKind.ISOLATE;
import static io.raftmq.chaos.nemesis.FaultKind.KILL;
import static io.raftmq.chaos.nemesis.FaultKind.MOVE;
import static io.raftmq.chaos.nemesis.FaultKind.ONE_WAY;
import static io.raftmq.chaos.nemesis.FaultKind.PAUSE_LEADER;
import static io.raftmq.chaos.nemesis.FaultKind.TRANSFER;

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
 * Three fault schedules on four node processes: replicas that move, consumers and topics that come and go, and every kind of message
 * at once. {@code deploy/chaos} and {@code -Psoak} run more faults. The reports are in {@code target/chaos}.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 2, unit = TimeUnit.DAYS)
class SemanticsIT {
    private static final SharedSchedule MOVES = new SharedSchedule(
            "membership",
            List.of(MOVE, KILL, MOVE, ISOLATE, TRANSFER, ONE_WAY),
            List.of(WorkloadKind.LOG, WorkloadKind.GROUP, WorkloadKind.METADATA),
            Integer.getInteger("chaos.membership.faults", 12),
            12,
            Duration.ofMinutes(Integer.getInteger("chaos.membership.minutes", 20)));

    private static final SharedSchedule KILLS = new SharedSchedule(
            "lifecycle",
            List.of(KILL),
            List.of(WorkloadKind.LIFECYCLE),
            Integer.getInteger("chaos.lifecycle.faults", 2),
            2,
            Duration.ofMinutes(Integer.getInteger("chaos.lifecycle.minutes", 20)));

    /** Frozen leaders are what stale reads are looked for with, so there are twice as many of them. */
    private static final SharedSchedule ALL_WORKLOADS = new SharedSchedule(
            "semantics",
            List.of(KILL, PAUSE_LEADER, ISOLATE, PAUSE_LEADER, ONE_WAY, CLOCK),
            WorkloadKind.defaults(),
            Integer.getInteger("chaos.faults", 12),
            40,
            Duration.ofMinutes(Integer.getInteger("chaos.minutes", 20)));

    private static ScheduleCluster cluster;

    @BeforeAll
    static void prepare(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
        cluster = new ScheduleCluster(directory, 4, MOVES, KILLS, ALL_WORKLOADS);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    @Order(1)
    void nothingIsLostWhileReplicasMove() throws IOException {
        MOVES.holds(cluster);
    }

    @Test
    @Order(2)
    void nothingIsMissedDeadLetteredUnseenOrLeftLeased() throws IOException {
        KILLS.holds(cluster);
    }

    /** Last, since the checkers of the other schedules assume that no clock has been wrong. */
    @Test
    @Order(3)
    void everyPromiseHoldsWhateverBecomesOfTheLeaders() throws IOException {
        ALL_WORKLOADS.holds(cluster);
    }
}
