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
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
        List<String> first = run(directory.resolve("a"));
        List<String> second = run(directory.resolve("b"));
        assertThat(result(first)).as(() -> divergence(first, second)).isEqualTo(result(second));
    }

    private static String result(List<String> output) {
        return output.stream()
                .filter(line -> line.startsWith(RESULT))
                .findFirst()
                .orElseThrow();
    }

    /** The turns around the first one that differs. A divergence may not repeat, so its message must show where it began. */
    private static String divergence(List<String> first, List<String> second) {
        String[] a = turns(first);
        String[] b = turns(second);
        int from = Math.max(0, Arrays.mismatch(a, b) - 5);
        return Stream.of(a, b)
                .map(turns -> Arrays.stream(turns).skip(from).limit(12).collect(Collectors.joining("\n")))
                .collect(Collectors.joining("\nagainst\n"));
    }

    private static String[] turns(List<String> output) {
        return output.stream().filter(line -> line.startsWith("turn ")).toArray(String[]::new);
    }

    /** Runs {@link #main} in a new JVM with this one's flags, and returns its output. */
    private static List<String> run(Path directory) throws Exception {
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-Dsimulation.seed=" + Scheduler.SEED, "-Dsimulation.epoch=" + Clocks.EPOCH_MILLIS));
        command.add("-Dsimulation.trace=true");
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
        return output.lines().toList();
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
