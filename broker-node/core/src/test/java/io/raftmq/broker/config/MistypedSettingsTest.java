package io.raftmq.broker.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class MistypedSettingsTest {
    static Stream<Setting> typedSettings() {
        return Stream.of(Setting.values())
                .filter(setting -> setting.kind().isNumber() || setting.kind() == ValueKind.BOOLEAN);
    }

    @ParameterizedTest
    @MethodSource("typedSettings")
    void theErrorNamesTheSetting(Setting setting) {
        assertRefused(setting, "ture");
    }

    @Test
    void soDoesThatOfARangeWhichIsNeededOnlyLater() {
        assertRefused(Setting.RAFT_PAUSE_TOLERANCE, "300d");
    }

    private static void assertRefused(Setting setting, String text) {
        byte[] file = "node.id=1\ndata.dir=data\n".getBytes(UTF_8);

        assertThatThrownBy(() ->
                        LoadedConfig.parse(Path.of("node.properties"), file, Map.of(setting.environmentName(), text)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(setting.key() + ": ");
    }
}
