package io.raftmq.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How the start script builds and picks its class archive. A script that prints its arguments stands in for Java. */
@Timeout(120)
class ClassCacheTest {
    private static final String ARCHIVE = "-XX:SharedArchiveFile=";

    private final Map<String, String> environment = new HashMap<>();

    @TempDir
    Path home;

    @BeforeEach
    void install() throws Exception {
        Path java = Files.createDirectory(home.resolve("bin")).resolve("java");
        Files.writeString(java, """
                #!/bin/sh
                echo "$*"
                for last; do :; done
                case $last in -XX:SharedArchiveFile=*) echo classes >"${last#*=}" ;; esac
                """);
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.writeString(Files.createDirectory(home.resolve("lib")).resolve("client.jar"), "1");
        environment.put("JAVA_HOME", home.toString());
        environment.put("RAFTMQ_NO_BUILD", "yes");
        environment.put("RAFTMQ_JVM_OPTS", "");
        environment.put("RAFTMQ_LIB", home.resolve("lib").toString());
        environment.put("RAFTMQ_CLASS_CACHE", home.resolve("class cache").toString());
    }

    private String run(String... words) throws Exception {
        Script run = Script.run(environment, "raftmq", words);
        assertThat(run.exitCode()).as(run.output()).isZero();
        return run.output();
    }

    private void awaitBuild() throws Exception {
        while (true) {
            try (Stream<Path> files = Files.list(home.resolve("class cache"))) {
                if (files.noneMatch(file -> file.toString().endsWith(".build"))) {
                    return;
                }
            }
            Thread.sleep(20);
        }
    }

    @Test
    void theArchiveIsBuiltOnFirstUseAndReplacedWhenAJarChanges() throws Exception {
        for (String jar : new String[] {"22", "333"}) {
            Files.writeString(home.resolve("lib/client.jar"), jar);
            assertThat(run("topic", "list")).doesNotContain(ARCHIVE).hasLineCount(1);
            awaitBuild();
            assertThat(run("topic", "list")).contains(ARCHIVE);
            assertThat(home.resolve("class cache").toFile().list()).hasSize(1);
        }
    }

    @Test
    void aTruncatedArchiveIsReplaced() throws Exception {
        run("topic", "list");
        awaitBuild();
        Files.writeString(home.resolve("class cache").toFile().listFiles()[0].toPath(), "c");
        assertThat(run("topic", "list")).doesNotContain(ARCHIVE);
        awaitBuild();
        assertThat(run("topic", "list")).contains(ARCHIVE);
    }

    @Test
    void aDirectoryThatCannotBeCreatedIsIgnored() throws Exception {
        environment.put(
                "RAFTMQ_CLASS_CACHE", home.resolve("lib/client.jar/cache").toString());
        assertThat(run("topic", "list")).doesNotContain(ARCHIVE).hasLineCount(1).endsWith("RaftMqCli topic list\n");
    }

    @Test
    void helpForANodeCommandComesFromTheBroker() throws Exception {
        assertThat(run("help", "standalone")).endsWith("io.raftmq.broker.Main standalone --help\n");
    }
}
