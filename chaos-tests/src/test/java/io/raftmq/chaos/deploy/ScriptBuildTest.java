package io.raftmq.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the scripts build, seen with scripts in the place of Maven and Java. */
class ScriptBuildTest {
    @TempDir
    private Path project;

    private Path jar;

    @BeforeEach
    void copyDeployBesideAPom() throws IOException {
        Files.createDirectories(project.resolve("deploy/lib"));
        for (String file : List.of("raftmq", "lib/common.sh", "lib/sizing.sh", "lib/class-cache.sh", "pom.xml")) {
            Files.copy(
                    Script.DEPLOY.resolve(file),
                    project.resolve("deploy").resolve(file),
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        jar = write("deploy/target/lib/broker-node-1.jar", "");
        Files.setLastModifiedTime(write("deploy/target/built", ""), FileTime.fromMillis(0));
        write("pom.xml", "<project/>");
        for (String program : List.of("mvn", "java")) {
            Path script = write("tools/bin/" + program, "#!/bin/sh\necho \"" + program + " $*\"\n");
            assertThat(script.toFile().setExecutable(true)).isTrue();
        }
    }

    @Test
    void aCopyInsideAnotherProjectNeverBuilds() throws Exception {
        assertThat(run(Map.of())).startsWith("java ");
        assertThat(jar).exists();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "broker-node/src/main/jte/page.jte",
                "broker-node/src/main/resources/logback.xml",
                "broker-node/partition/src/main/java/A.java",
                "broker-node/core/pom.xml",
                "broker-node/gateway/src/main/proto/a.proto",
                "broker-node/tools/src/main/java/A.java"
            })
    void aCheckoutBuildsAfterAChange(String source) throws Exception {
        makeItACheckout();
        Path changed = write(source, "");
        Instant built = Instant.now().plusSeconds(60);
        Files.setLastModifiedTime(project.resolve("deploy/target/built"), FileTime.from(built));
        assertThat(run(Map.of())).startsWith("java ");

        Files.setLastModifiedTime(changed, FileTime.from(built.plusSeconds(60)));
        assertThat(run(Map.of())).contains("-Dmaven.test.skip=true", "-pl deploy -am package");
    }

    @Test
    void aBuildDeletesNoJarsOutsideTheCheckout() throws Exception {
        makeItACheckout();
        Path installed = write("opt/lib/broker-node-1.jar", "");
        assertThat(run(Map.of("RAFTMQ_LIB", installed.getParent().toString()))).contains("mvn ");
        assertThat(installed).exists();
    }

    private void makeItACheckout() throws IOException {
        write("broker-node/src/main/java/io/raftmq/broker/Main.java", "");
    }

    private Path write(String name, String content) throws IOException {
        Path file = project.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content);
    }

    private String run(Map<String, String> more) throws Exception {
        Map<String, String> environment = new HashMap<>(more);
        environment.put("RAFTMQ_NO_BUILD", "");
        environment.put("JAVA_HOME", project.resolve("tools").toString());
        environment.put("PATH", project.resolve("tools/bin") + ":" + System.getenv("PATH"));
        Script run = Script.run(environment, project.resolve("deploy/raftmq").toString(), "server");
        assertThat(run.exitCode()).as(run.output()).isZero();
        return run.output();
    }
}
