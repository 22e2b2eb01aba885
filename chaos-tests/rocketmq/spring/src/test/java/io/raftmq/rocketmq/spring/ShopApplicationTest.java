package io.raftmq.rocketmq.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.example.spring.ShopApplication;
import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.ClientEnvironment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the example as a process, with only the name server address changed. Its listeners start before their topics exist. */
@Isolated("a starting JVM takes the CPU time that the nodes need to answer another test in time")
class ShopApplicationTest {
    @Test
    void everyStepOfTheExampleWorks(@TempDir Path dir) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path")));
        ClientEnvironment.PROPERTIES.forEach((key, value) -> command.add("-D" + key + "=" + value));
        command.add(ShopApplication.class.getName());
        command.add("--rocketmq.name-server=" + Broker.shared().nameServers());
        Path output = dir.resolve("output");

        Process shop = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(shop.waitFor(5, TimeUnit.MINUTES))
                    .as(Files.readString(output))
                    .isTrue();
        } finally {
            shop.destroyForcibly();
        }

        String printed = Files.readString(output);
        assertThat(shop.exitValue()).as(printed).isZero();
        assertThat(printed)
                .containsSubsequence(
                        "a book costs 1200 cents",
                        ": 9 books, ROLLBACK_MESSAGE",
                        ": 2 books, COMMIT_MESSAGE",
                        ": billed 2400 cents",
                        ": paid",
                        ": packed",
                        ": shipped",
                        ": delivered",
                        ": review requested",
                        "Every step worked.");
    }
}
