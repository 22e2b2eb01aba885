package io.raftmq.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code deploy/raftmq} gives a node's JVM, seen by a script in the place of Java, and by Java itself. */
class JvmCommandTest {
    /** The first is what docs/operations/deploy.md advises. */
    @ParameterizedTest
    @ValueSource(strings = {"-Xmx2g -XX:+UseG1GC", "-Xmx256m", "-XX:+UseParallelGC", "-Xmx1g -Xms64m\n-XX:+UseG1GC"})
    void theJvmTakesAHeapAndACollectorOfTheUsers(String flags) throws Exception {
        Map<String, String> environment = Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "RAFTMQ_NO_BUILD",
                "yes",
                "RAFTMQ_JVM_OPTS",
                flags + " -version");
        Script run = Script.run(environment, "raftmq", "server");
        assertThat(run.exitCode()).as(run.output()).isZero();
    }

    @Test
    void theJvmHasASignalOfItsOwnForFlightRecordings(@TempDir Path home) throws Exception {
        Path java = Files.createDirectory(home.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\necho \"signal $_JAVA_SR_SIGNUM: $*\"\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
        Map<String, String> environment = Map.of("JAVA_HOME", home.toString(), "RAFTMQ_NO_BUILD", "yes");
        assertThat(Script.run(environment, "raftmq", "server").output())
                .startsWith("signal 16: ")
                .contains("io.raftmq.broker.Main");
    }
}
