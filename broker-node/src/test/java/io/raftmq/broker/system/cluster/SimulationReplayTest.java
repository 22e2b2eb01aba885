package io.raftmq.broker.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.simulation.Simulation;
import io.raftmq.simulation.hooks.Clocks;
import io.raftmq.simulation.scheduler.Scheduler;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A seed must fix the course of a real cluster, or a failure on virtual time could not be repeated. */
@Tag("cluster")
class SimulationReplayTest {
    private static final String RESULT = "result: ";

    @Test
    void aSeedRepeatsAFailoverExactly(@TempDir Path directory) throws Exception {
        assumeTrue(Simulation.isActive());
        assertThat(run(directory.resolve("a"))).isEqualTo(run(directory.resolve("b")));
    }

    /** Runs {@link #main} in a new JVM with this one's flags. */
    private static String run(Path directory) throws Exception {
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-Dsimulation.seed=" + Scheduler.SEED, "-Dsimulation.epoch=" + Clocks.EPOCH_MILLIS));
        // The seed does not fix when a collection clears the log's weakly held entries, which are then read from disk.
        command.addAll(List.of("-XX:-UseSerialGC", "-XX:+UseEpsilonGC", "-Xmx2g"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), SimulationReplayTest.class.getName()));
        Path log = Files.createDirectory(directory).resolve("log");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        int status = process.waitFor();
        String output = Files.readString(log);
        assertThat(status).as(output).isZero();
        return output.lines()
                .filter(line -> line.startsWith(RESULT))
                .findFirst()
                .orElseThrow();
    }

    public static void main(String[] arguments) throws Exception {
        Scheduler.enter();
        try (TestCluster cluster = new TestCluster(Path.of("data").toAbsolutePath(), 3, Map.of())) {
            long uid = cluster.createTopic("orders", 1);
            cluster.produce(uid, 0);
            cluster.abort(cluster.leaderOf(uid));
            cluster.produce(uid, 1);
            assertThat(cluster.fetchAll(uid)).isEqualTo(TestCluster.bodies(2));
            System.out.println(RESULT + Scheduler.summary());
        } finally {
            Scheduler.leave();
        }
        System.exit(0);
    }
}
