package io.raftmq.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code deploy/bench/compare} with a script in the place of Java. */
@Tag("cluster")
@Tag("realtime")
@Tag("release")
class CompareScriptTest {
    /**
     * A load generator with a server of its own, as the pipe has. It takes a while to end, and leaves files that say
     * how far it is.
     */
    private static final String LOAD = """
            #!/bin/sh
            cd "$JAVA_HOME"
            sleep 300 &
            trap 'trap "" TERM; touch ending; sleep 1; touch ended; exit' TERM
            touch running
            wait
            """;

    /** Shared, so that the load generator is compiled only once. */
    @TempDir
    static Path peers;

    @TempDir
    Path home;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aComparisonThatIsEndedLeavesNoLoadRunning(boolean toldTwice) throws Exception {
        Process compare = start();
        List<ProcessHandle> started = List.of();
        try {
            awaitLoad("running", compare);
            started = compare.descendants().toList();
            assertThat(started).isNotEmpty();
            compare.destroy();
            if (toldTwice) {
                awaitLoad("ending", compare);
                compare.destroy();
            }
            assertThat(compare.onExit()).succeedsWithin(60, TimeUnit.SECONDS);
            assertThat(home.resolve("ended")).exists();
            for (ProcessHandle process : started) {
                assertThat(process.onExit()).as("%s", process.info()).succeedsWithin(60, TimeUnit.SECONDS);
            }
        } finally {
            compare.destroyForcibly();
            started.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--queues", "--messages", "--turn-seconds"})
    void anOptionOutOfRangeIsRefusedBeforeAnythingStarts(String option) throws Exception {
        Script run = Script.run(Map.of(), "bench/compare", "gateway", option, "0");
        assertThat(run.exitCode()).as(run.output()).isEqualTo(2);
        assertThat(run.output()).contains(option + " must be");
    }

    @Test
    void aBaselineWithoutJarsIsRefusedBeforeAnythingStarts() throws Exception {
        Script run = Script.run(Map.of(), "bench/compare", "--baseline", home.toString());
        assertThat(run.exitCode()).as(run.output()).isEqualTo(2);
        assertThat(run.output()).contains(home + " has no jars");
    }

    @ParameterizedTest
    @CsvSource({
        "blk, has no row blk",
        "classic, none of the selected brokers runs classic",
        "live, none of the selected brokers runs live"
    })
    void aRowThatCannotRunIsRefusedBeforeAnythingStarts(String row, String message) throws Exception {
        Script run = Script.run(Map.of(), "bench/compare", "--brokers", "kafka", "--rows", "bulk," + row);
        assertThat(run.exitCode()).as(run.output()).isEqualTo(2);
        assertThat(run.output()).contains(message);
    }

    private void awaitLoad(String state, Process compare) throws IOException, InterruptedException {
        boolean ended = false;
        while (!Files.exists(home.resolve(state))) {
            assertThat(ended)
                    .as("ended before its load was %s: %s", state, Files.readString(home.resolve("output")))
                    .isFalse();
            ended = compare.waitFor(20, TimeUnit.MILLISECONDS);
        }
    }

    private Process start() throws IOException {
        Path java = Files.createDirectory(home.resolve("bin")).resolve("java");
        Files.writeString(java, LOAD);
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
        String script = Script.DEPLOY.resolve("bench/compare").toString();
        ProcessBuilder compare = new ProcessBuilder(script, "latency", "--brokers", "pipe", "--out", home.toString());
        compare.environment()
                .putAll(Map.of(
                        "JAVA_HOME", home.toString(),
                        "PEERS_HOME", peers.toString(),
                        "RAFTMQ_LIB", jars().toString(),
                        "RAFTMQ_NO_BUILD", "yes"));
        return compare.redirectErrorStream(true)
                .redirectOutput(home.resolve("output").toFile())
                .start();
    }

    /** The script compiles the load generator before it starts it. */
    private Path jars() throws IOException {
        Path lib = Files.createDirectory(home.resolve("lib"));
        for (String entry : BenchBuild.CLASS_PATH.split(File.pathSeparator, -1)) {
            if (entry.endsWith(".jar")
                    && !Files.exists(lib.resolve(Path.of(entry).getFileName()))) {
                Files.createSymbolicLink(lib.resolve(Path.of(entry).getFileName()), Path.of(entry));
            }
        }
        return lib;
    }
}
