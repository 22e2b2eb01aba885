package io.raftmq.rocketmq.v5;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.ClientEnvironment;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs {@code deploy/chaos} with its {@code rocketmq} workload, and gives it {@link ChaosClients} on this module's class path. */
@Tag("faults")
@Isolated
class RocketMqChaosTest {
    private static final List<String> KINDS = List.of("kill", "pause-leader", "isolate", "vanish");
    private static final int FAULTS = Integer.getInteger("chaos.rocketmq.faults", 8);
    private static final int MINUTES = Integer.getInteger("chaos.rocketmq.minutes", 8);
    private static final long SEED = Long.getLong("chaos.seed", 1);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 2, unit = TimeUnit.DAYS)
    void nothingIsLostOrderHoldsAndOffsetsNeverGoBack() throws Exception {
        assumeTrue(Broker.isRaftMq(), "needs a cluster of its own");
        // A new directory, since deploy/chaos would resume the run in an old one.
        Path report = Files.createTempDirectory(Files.createDirectories(Path.of("target", "chaos")), "rocketmq-")
                .toAbsolutePath();
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("raftmq.deploy"), "chaos").toString(),
                        "--workload=rocketmq",
                        "--faults=" + String.join(",", KINDS),
                        "--seed=" + SEED,
                        "--until-faults=" + FAULTS,
                        "--minutes=" + MINUTES,
                        "--pace=45",
                        "--report=" + report)
                .redirectErrorStream(true);
        builder.environment().put("RAFTMQ_NO_BUILD", "yes");
        builder.environment().put("RAFTMQ_JVM_OPTS", "-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=" + directory);
        builder.environment()
                .put("RAFTMQ_ROCKETMQ_CLIENTS", writeClientArguments().toString());

        List<String> lines = new ArrayList<>();
        Process chaos = builder.start();
        try (BufferedReader output = chaos.inputReader(UTF_8)) {
            output.lines().forEach(line -> {
                System.out.println(line);
                lines.add(line);
            });
            assertThat(chaos.waitFor()).as(String.join("\n", lines)).isZero();
        } finally {
            chaos.destroy();
        }
        String counted = lines.get(lines.size() - 2);
        for (String kind : KINDS) {
            boolean skipped = lines.stream().anyMatch(line -> line.contains("skipped: ") && line.contains(kind));
            assertThat(skipped || counted.contains(kind + "="))
                    .as("%s in: %s", kind, counted)
                    .isTrue();
        }
    }

    private Path writeClientArguments() throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Djava.net.preferIPv4Stack=true"));
        // The JVM's own warnings would go to standard output, among the reports.
        arguments.addAll(List.of("-Xlog:disable", "-Xlog:all=warning:stderr"));
        ClientEnvironment.PROPERTIES.forEach((key, value) -> arguments.add("-D" + key + "=" + value));
        arguments.addAll(List.of(
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                ChaosClients.class.getName()));
        return Files.write(
                directory.resolve("clients.args"),
                arguments.stream().map(argument -> '"' + argument + '"').toList());
    }
}
