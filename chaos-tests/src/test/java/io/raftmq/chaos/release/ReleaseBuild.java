package io.raftmq.chaos.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Path;

/** The last release, or the one that {@code -Drelease.from} names, built from the Git history. The tests with RocketMQ's gRPC clients compile this file too. */
public final class ReleaseBuild {
    public static final String VERSION = System.getProperty("release.from", "0.4.0");
    public static final int FEATURE_LEVEL = switch (VERSION) {
        case "0.2.0" -> 3;
        case "0.3.0" -> 4;
        case "0.4.0" -> 5;
        default -> throw new IllegalArgumentException("-Drelease.from must be 0.2.0, 0.3.0 or 0.4.0, not " + VERSION);
    };

    /** The highest level of today's build. */
    public static final int CURRENT_FEATURE_LEVEL = 6;

    /** The root of today's checkout. */
    public static final Path CURRENT = Path.of(System.getProperty("raftmq.deploy", "../deploy"))
            .toAbsolutePath()
            .normalize()
            .getParent();

    private static final int NO_HISTORY = 3;

    private ReleaseBuild() {}

    /** Builds the release unless that is done, and returns the root of its checkout. Skips the test where there is no history. */
    public static Path root() throws IOException, InterruptedException {
        Process build = new ProcessBuilder(CURRENT.resolve(".ci/build-release").toString(), VERSION)
                .redirectErrorStream(true)
                .start();
        String output = new String(build.getInputStream().readAllBytes(), UTF_8);
        assumeFalse(build.waitFor() == NO_HISTORY, output);
        assertThat(build.exitValue()).as("%s", output).isZero();
        return Path.of(output.lines().reduce((earlier, later) -> later).orElseThrow());
    }
}
