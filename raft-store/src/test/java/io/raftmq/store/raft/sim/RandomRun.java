package io.raftmq.store.raft.sim;

import io.raftmq.simulation.junit.VirtualTimeSession;
import io.raftmq.simulation.scheduler.Scheduler;
import io.raftmq.store.raft.sim.Coverage.Event;
import java.time.Duration;

/** Runs {@link RandomHistory random histories} with consecutive seeds, until a budget of CPU time is spent or one fails. */
public final class RandomRun {
    private static final long FIRST_SEED = Long.getLong("chaos.seed", 1);
    private static final Duration BUDGET = Duration.ofSeconds(Long.getLong("raft.sim.cpu.seconds", 120));
    private static final boolean GOES_ON = Boolean.getBoolean("raft.sim.continue");

    private RandomRun() {}

    /** For a JVM with the agent and without JUnit, such as one with a planted bug. Exits with status 1 after a violation. */
    public static void main(String[] args) throws ReflectiveOperationException, InterruptedException {
        Class.forName(VirtualTimeSession.class.getName());
        Scheduler.enter();
        int status = 0;
        try {
            run();
        } catch (AssertionError | RuntimeException e) {
            e.printStackTrace(System.out);
            status = 1;
        }
        System.out.flush();
        Runtime.getRuntime().halt(status);
    }

    static Coverage run() throws InterruptedException {
        Coverage coverage = new Coverage();
        Duration start = cpuTime();
        AssertionError first = null;
        for (long seed = FIRST_SEED;
                cpuTime().minus(start).compareTo(BUDGET) < 0 && (first == null || GOES_ON);
                seed++) {
            try {
                RandomHistory.run(seed, coverage);
            } catch (AssertionError e) {
                String text = "seed %d, after %d s of CPU: %s"
                        .formatted(seed, cpuTime().minus(start).toSeconds(), e.getMessage());
                first = first == null ? new AssertionError(text, e.getCause()) : first;
                if (GOES_ON) {
                    System.out.println(text);
                }
            }
        }
        System.out.printf(
                "%d histories from seed %d in %d s of CPU: %s%n",
                coverage.of(Event.HISTORY), FIRST_SEED, cpuTime().minus(start).toSeconds(), coverage);
        if (first != null) {
            throw first;
        }
        return coverage;
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }
}
