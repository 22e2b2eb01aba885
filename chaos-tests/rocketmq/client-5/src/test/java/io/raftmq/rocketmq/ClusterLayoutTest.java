package io.raftmq.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("realtime")
class ClusterLayoutTest {
    @ParameterizedTest
    @CsvSource({"1, 0", "3, 0", "5, 4"})
    void nodesInTheTestJvmGetTheSettingsThatTheClusterScriptWrites(int active, int standby) throws Exception {
        BrokerLayout layout = new BrokerLayout("layout", active, standby);
        BrokerPorts.release(layout.basePort());
        Files.write(Files.createDirectories(layout.directory()).resolve("settings"), layout.overrides());
        for (int node : layout.ids()) {
            ProcessBuilder script = new ProcessBuilder("bash", "-c", ". lib/nodes.sh && node_config " + node)
                    .directory(Broker.DEPLOY.toFile())
                    .redirectErrorStream(true);
            script.environment()
                    .putAll(Map.of(
                            "DIR", layout.directory().toString(),
                            "NODES", "" + (active + standby),
                            "STANDBY", "" + standby,
                            "BASE_PORT", "" + layout.basePort()));
            String written = new String(script.start().getInputStream().readAllBytes(), UTF_8);

            assertThat(written.lines().filter(line -> !line.startsWith("#")))
                    .containsExactlyInAnyOrderElementsOf(layout.config(node));
        }
    }
}
