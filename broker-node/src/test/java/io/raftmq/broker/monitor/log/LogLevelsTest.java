package io.raftmq.broker.monitor.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class LogLevelsTest {
    private static final String BROKER = "io.raftmq.broker.";

    private final LogLevels levels = new LogLevels();

    @AfterEach
    void restore() {
        levels.accept(Map.of());
    }

    @ParameterizedTest
    @CsvSource({
        "host, replica.host.PartitionHost",
        "runtime.PartitionRuntime, replica.runtime.PartitionRuntime",
        "console.site, web.console.site.Page"
    })
    void aNameOfRelease020SetsAndRestoresTheMovedLogger(String stored, String moved) {
        Level before = level(moved);
        levels.accept(Map.of(BROKER + stored, "trace"));
        assertThat(level(moved)).isEqualTo(Level.TRACE);
        levels.accept(Map.of());
        assertThat(level(moved)).isEqualTo(before);
    }

    @Test
    void theCurrentNameWins() {
        levels.accept(Map.of(BROKER + "stats", "trace", BROKER + "monitor.stats", "error"));
        assertThat(level("monitor.stats.Stats")).isEqualTo(Level.ERROR);
    }

    @Test
    void onlyWholeNamesAreTranslated() {
        levels.accept(Map.of(BROKER + "hosting", "trace"));
        assertThat(level("replica.hosting")).isNotEqualTo(Level.TRACE);
    }

    private static Level level(String name) {
        return ((Logger) LoggerFactory.getLogger(BROKER + name)).getEffectiveLevel();
    }
}
