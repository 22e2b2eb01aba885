package io.raftmq.store.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.raftmq.store.raft.sim.Coverage.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * No history violates an {@link Invariant}. System properties: {@code raft.sim.histories}, {@code chaos.seed} (of the first
 * batch; each further batch takes the next), {@code raft.sim.batch} (histories side by side), {@code raft.sim.bound} (seconds),
 * {@code raft.sim.log} (the stores' log level), {@code raft.sim.steps} (print every history).
 */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.MethodName.class) // the directed histories warm the JVM up
final class RaftSimulationTest {
    private static final int HISTORIES = Integer.getInteger("raft.sim.histories", 60);
    private static final int BATCH = Integer.getInteger("raft.sim.batch", HISTORIES > 1_000 ? 100 : 20);
    private static final long SEED = Long.getLong("chaos.seed", 1);
    private static final long BOUND_MILLIS = 1_000 * Long.getLong("raft.sim.bound", 60);

    /** Every wait in a history is bounded, and a long run must not be cut short. */
    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void randomHistories() {
        Coverage coverage = new Coverage();
        List<AssertionError> failures = new ArrayList<>();
        for (int done = 0; done < HISTORIES; done += BATCH) {
            long seed = SEED + done / BATCH;
            List<AssertionError> found = Batch.run(seed, Math.min(BATCH, HISTORIES - done), BOUND_MILLIS, coverage);
            found.forEach(failure -> System.out.println(failure.getMessage()));
            failures.addAll(found);
            System.out.println("seed " + seed + ": " + found.size() + " failed; so far " + cpuSeconds() + " s of CPU, "
                    + coverage);
        }
        if (!failures.isEmpty()) {
            throw new AssertionError(
                    failures.size() + " of " + HISTORIES + " histories failed; the first "
                            + failures.get(0).getMessage(),
                    failures.get(0).getCause());
        }
        assertThat(coverage.of(Event.HISTORY)).isEqualTo(HISTORIES);
        if (HISTORIES >= 60) {
            assertThat(List.of(Event.VOTER_CHANGE, Event.RETURN, Event.STALL, Event.BULK_SEND, Event.SNAPSHOT_INSTALL))
                    .as("what the histories must have exercised")
                    .allMatch(event -> coverage.of(event) > 0);
        }
    }

    private static long cpuSeconds() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .orElse(Duration.ZERO)
                .toSeconds();
    }

    @ParameterizedTest
    @EnumSource
    void directedHistory(Schedule schedule) {
        assertThatCode(() -> schedule.run(BOUND_MILLIS)).doesNotThrowAnyException();
    }
}
