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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code deploy/bench/compare} with a script in the place of Java. */
class CompareScriptTest {
    /** A load generator with a server of its own, as the pipe has. It leaves a file once both run. */
    private static final String LOAD = "#!/bin/sh\nsleep 300 &\ntouch \"$JAVA_HOME/running\"\nwait\n";

    @TempDir
    Path home;

    @Test
    void aComparisonThatIsEndedLeavesNoLoadRunning() throws Exception {
        Process compare = start();
        List<ProcessHandle> started = List.of();
        try {
            while (!Files.exists(home.resolve("running"))) {
                assertThat(compare.waitFor(20, TimeUnit.MILLISECONDS))
                        .as("ended by itself: %s", Files.readString(home.resolve("output")))
                        .isFalse();
            }
            started = compare.descendants().toList();
            assertThat(started).isNotEmpty();
            compare.destroy();
            assertThat(compare.onExit()).succeedsWithin(60, TimeUnit.SECONDS);
            for (ProcessHandle process : started) {
                assertThat(process.onExit()).as("%s", process.info()).succeedsWithin(60, TimeUnit.SECONDS);
            }
        } finally {
            compare.destroyForcibly();
            started.forEach(ProcessHandle::destroyForcibly);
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
                        "PEERS_HOME", home.toString(),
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
            if (entry.endsWith(".jar")) {
                Files.createSymbolicLink(lib.resolve(Path.of(entry).getFileName()), Path.of(entry));
            }
        }
        return lib;
    }
}
