package io.raftmq.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The container's entry point, run as a plain script with a command in the broker's place that prints its words. */
class EntryPointTest {
    @TempDir
    private Path directory;

    private final Map<String, String> environment = new HashMap<>();

    @BeforeEach
    void putAnEchoInTheBrokersPlace() throws Exception {
        environment.put("RAFTMQ_COMMAND", script("broker", "echo \"ran: $*\"").toString());
        environment.put("RAFTMQ_CONFIG_DIR", directory.toString());
    }

    @Test
    void writesTheConfigurationFromTheEnvironment() throws Exception {
        environment.put("RAFTMQ_ADVERTISED_HOST", "raftmq-12.example");
        environment.put("RAFTMQ_CLUSTER_INITIAL", "12@raftmq-12.example:9712:9711");
        Script run = Script.run(environment, "container/entrypoint", "server", "--check-config");
        assertThat(run.output())
                .isEqualTo("ran: server --config " + directory.resolve("node.properties") + " --check-config\n");
        assertThat(directory.resolve("node.properties")).content().isEqualTo("""
                        node.id=12
                        data.dir=/var/lib/raftmq/data
                        listen.host=0.0.0.0
                        advertised.host=raftmq-12.example
                        cluster.initial=12@raftmq-12.example:9712:9711
                        rocketmq.namesrv.port=9876
                        grpc.port=8081
                        rocketmq.port-fallback=true
                        """);
    }

    @Test
    void aNodeAloneIsTheSameInTheNextContainer() throws Exception {
        giveTheHostName("3f2a9c81d4e7");
        assertThat(Script.run(environment, "container/entrypoint").exitCode()).isZero();
        assertThat(directory.resolve("node.properties"))
                .content()
                .contains("node.id=1\n", "advertised.host=127.0.0.1\n");

        giveTheHostName("broker");
        assertThat(Script.run(environment, "container/entrypoint").exitCode()).isZero();
        assertThat(directory.resolve("node.properties")).content().contains("node.id=1\n", "advertised.host=broker\n");
    }

    @Test
    void aNodeOfAClusterNeedsAHostNameThatStays() throws Exception {
        environment.put("RAFTMQ_CLUSTER_INITIAL", "1@raftmq-1:9712:9711");
        environment.put("RAFTMQ_NODE_ID", "2");
        giveTheHostName("3f2a9c81d4e7");
        Script run = Script.run(environment, "container/entrypoint");
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.output()).contains("set RAFTMQ_NODE_ID and RAFTMQ_ADVERTISED_HOST");
    }

    private void giveTheHostName(String name) throws Exception {
        script("hostname", "echo " + name);
        environment.put("PATH", directory + ":" + System.getenv("PATH"));
    }

    private Path script(String name, String line) throws Exception {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + line + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
        return file;
    }

    @Test
    void theNodeIdWinsOverTheHostName() throws Exception {
        environment.put("RAFTMQ_ADVERTISED_HOST", "raftmq-12");
        environment.put("RAFTMQ_NODE_ID", "3");
        assertThat(Script.run(environment, "container/entrypoint").exitCode()).isZero();
        assertThat(directory.resolve("node.properties")).content().contains("node.id=3\n");
    }

    @Test
    void aHostNameWithoutANumberIsRefused() throws Exception {
        environment.put("RAFTMQ_CLUSTER_INITIAL", "1@raftmq-1:9712:9711");
        environment.put("RAFTMQ_ADVERTISED_HOST", "somewhere");
        Script run = Script.run(environment, "container/entrypoint");
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.output()).contains("set RAFTMQ_NODE_ID");
    }

    @Test
    void aConfigurationFileIsUsedAsItIs() throws Exception {
        environment.put("RAFTMQ_CONFIG", "/etc/raftmq/node.properties");
        assertThat(Script.run(environment, "container/entrypoint", "server").output())
                .isEqualTo("ran: server --config /etc/raftmq/node.properties\n");
    }

    @Test
    void anotherVerbGoesToTheClientTool() throws Exception {
        assertThat(Script.run(environment, "container/entrypoint", "topic", "list")
                        .output())
                .isEqualTo("ran: topic list\n");
    }
}
