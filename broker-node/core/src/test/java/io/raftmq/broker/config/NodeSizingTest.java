package io.raftmq.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeSizingTest {
    @ParameterizedTest
    @CsvSource({
        "1, 1536, 512, 64, 2, 8, 2",
        "32, 65536, 8192, 1024, 8, 32, 16",
        "8, 9216, 8192, 64, 2, 8, 4",
        "256, 65536, 512, 64, 8, 64, 32"
    })
    void sizesFollowTheMachine(
            int cores, long memoryMib, long heapMib, long cacheMib, int jobs, int readers, int workers) {
        NodeSizing.Machine machine = new NodeSizing.Machine(cores, memoryMib << 20, heapMib << 20);
        assertThat(NodeSizing.of(new StartupValues(null)::number, machine))
                .isEqualTo(new NodeSizing(machine, cacheMib << 20, 64 << 20, jobs, readers, workers));
    }

    @Test
    void settingsReplaceTheDerivedSizes() throws ConfigException {
        NodeSizing sizing = NodeSizing.of(config(Map.of(
                "state.cache.bytes",
                "7MiB",
                "state.write-buffer.bytes",
                "9MiB",
                "state.jobs",
                "3",
                "node.readers",
                "5",
                "node.workers",
                "1")));
        assertThat(sizing.describe(4))
                .endsWith(
                        "state cache 7 MiB, state write buffer 9 MiB, state jobs 3, event loops 4, readers 5, workers 1");
    }

    @ParameterizedTest
    @CsvSource({
        "state.cache.bytes, 512",
        "state.write-buffer.bytes, 0",
        "state.jobs, many",
        "node.readers, -1",
        "node.workers, 5000"
    })
    void aWrongSizeIsRefused(String key, String value) {
        assertThatThrownBy(() -> config(Map.of(key, value)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(key + ": ");
    }

    private static BrokerConfig config(Map<String, String> more) throws ConfigException {
        Map<String, String> settings = new HashMap<>(more);
        settings.putAll(Map.of("node.id", "1", "data.dir", "data", "cluster.initial", "1@127.0.0.1:9712:9711"));
        return BrokerConfig.of(settings, Map.of());
    }
}
