package io.raftmq.store.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.simulation.Simulation;
import io.raftmq.store.raft.sim.Coverage.Event;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No history violates an {@link Invariant}. See docs/internals/testing-replication.md for the system properties. */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.MethodName.class) // the directed histories warm the JVM up
final class RaftSimulationTest {
    private static final long BOUND_MILLIS = 60_000;

    /** Every wait in a history is bounded, and a long run must not be cut short. */
    @Test
    @Timeout(value = 30, unit = TimeUnit.DAYS)
    void randomHistories() throws InterruptedException {
        assumeTrue(Simulation.isActive());

        Coverage coverage = RandomRun.run();

        if (coverage.of(Event.HISTORY) >= 10) {
            assertThat(List.of(
                            Event.POWER_CUT,
                            Event.AIMED_FAULT,
                            Event.BARRIER,
                            Event.TRUNCATION,
                            Event.VOTER_CHANGE,
                            Event.RETURN,
                            Event.SNAPSHOT_INSTALL))
                    .as("what the histories must have exercised")
                    .allMatch(event -> coverage.of(event) > 0);
        }
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void everySplitAtEveryStepOfAChangeOfVoters() throws InterruptedException {
        assumeTrue(Simulation.isActive());
        boolean silent = Long.getLong("chaos.seed", 1) % 2 == 0;

        assertThat(Sweep.run(Topology.nodes("A"), silent) + Sweep.run(Topology.nodes("AB"), silent))
                .isEqualTo(171);
    }

    @ParameterizedTest
    @EnumSource
    void directedHistory(Schedule schedule) {
        assertThatCode(() -> schedule.run(BOUND_MILLIS)).doesNotThrowAnyException();
    }
}
