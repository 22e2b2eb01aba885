package io.raftmq.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy of {@code deploy} without sources: the suite's scripts find their jar, and the server does not see it. */
@Tag("cluster")
@Tag("realtime")
class SuiteScriptsTest {
    private static final Map<String, String> JAVA = Map.of("JAVA_HOME", System.getProperty("java.home"));

    @TempDir
    static Path installation;

    private static Path deploy;

    @BeforeAll
    static void install() throws IOException {
        deploy = installation.resolve("deploy");
        for (String directory : List.of("", "lib")) {
            Path target = Files.createDirectories(deploy.resolve(directory));
            try (Stream<Path> files = Files.list(Script.DEPLOY.resolve(directory))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Files.copy(file, target.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
        }
        // The real jars are collected after these tests have run. These two refer to the same classes.
        Map<Boolean, List<Path>> ofSuite = Arrays.stream(BenchBuild.CLASS_PATH.split(File.pathSeparator))
                .map(entry -> Path.of(entry).toAbsolutePath())
                .collect(Collectors.partitioningBy(entry -> Files.exists(entry.resolve("io/raftmq/chaos"))
                        || entry.getFileName().toString().startsWith("chaos-tests-")));
        writeJar(deploy.resolve("target/lib/broker-node-test.jar"), ofSuite.get(false));
        writeJar(deploy.resolve("target/suite/chaos-tests-test.jar"), ofSuite.get(true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"quickstart", "chaos", "failover", "example-shop", "kill-all"})
    void aScriptFindsTheSuite(String script) throws Exception {
        Script run = Script.run(JAVA, deploy.resolve(script).toString(), "--help");
        assertThat(run.exitCode()).as(run.output()).isZero();
        assertThat(run.output()).contains("Usage:");
    }

    @Test
    void aMissingSuiteIsNamed(@TempDir Path empty) throws Exception {
        Script run = Script.run(
                Map.of("RAFTMQ_SUITE", empty.toString()),
                deploy.resolve("quickstart").toString());
        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.output()).contains("no chaos-tests jar in " + empty);
    }

    @Test
    void theServersClassPathIsOnlyLib(@TempDir Path home) throws Exception {
        Path java = Files.createDirectory(home.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\necho \"$*\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        Script run = Script.run(
                Map.of("JAVA_HOME", home.toString()), deploy.resolve("raftmq").toString(), "server");
        assertThat(run.output()).contains("-cp " + deploy.toRealPath() + "/target/lib/* io.raftmq.broker.Main");
    }

    private static void writeJar(Path jar, List<Path> classPath) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes()
                .put(
                        Attributes.Name.CLASS_PATH,
                        classPath.stream()
                                .map(entry -> entry.toUri().toString())
                                .collect(Collectors.joining(" ")));
        Files.createDirectories(jar.getParent());
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    }
}
