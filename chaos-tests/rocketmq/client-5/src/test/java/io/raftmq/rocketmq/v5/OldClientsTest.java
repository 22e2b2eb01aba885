package io.raftmq.rocketmq.v5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.ClientEnvironment;
import io.raftmq.rocketmq.Clients;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Old clients with their default settings, each in its own JVM. The build copies their jars to target/old-clients. */
@Tag("realtime")
class OldClientsTest {
    private static final Path JARS = Path.of("target", "old-clients");

    @ParameterizedTest
    @ValueSource(strings = {"4.3.0", "4.7.1"})
    void aClientCreatesATopicSendsAndConsumes(String version) throws Exception {
        assumeTrue(Broker.isRaftMq(), "RocketMQ 5 creates no topic for client 4.3.0");
        List<String> expected = List.of(
                "V" + version.replace('.', '_'),
                "concurrent plain of 8192 bytes, retry 0",
                "concurrent plain of 8192 bytes, retry 1",
                "orderly plain",
                "orderly committed");
        Path output = JARS.resolve(version + ".log");
        Process client = new ProcessBuilder(command(version))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            Clients.await(
                    "the lines " + expected + " in " + output,
                    () -> !client.isAlive() || Files.readAllLines(output).containsAll(expected));
            assertThat(Files.readAllLines(output))
                    .containsAll(expected)
                    .noneMatch(line -> line.startsWith("concurrent committed"));
        } finally {
            client.destroyForcibly();
        }
    }

    private static List<String> command(String version) throws Exception {
        Path program = Path.of(OldClientsTest.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "--add-opens=java.base/jdk.internal.ref=ALL-UNNAMED",
                "-cp",
                String.join(File.pathSeparator, program.toString(), JARS.resolve(version) + "/*", JARS + "/*")));
        ClientEnvironment.PROPERTIES.forEach((name, value) -> command.add("-D" + name + "=" + value));
        command.addAll(List.of(OldClientProgram.class.getName(), Broker.shared().nameServers(), Clients.name("old")));
        return command;
    }
}
