package io.raftmq.broker.request.quota;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProcessorLoadTest {
    @TempDir
    Path dir;

    private double working = 0.5;

    @Test
    void waitingForADiskSinceTheLastLookCountsAsWork() throws IOException {
        ProcessorLoad load = new ProcessorLoad(() -> working, stat(1000, 1000, 9000));
        stat(1100, 1050, 9050);
        assertThat(load.getAsDouble()).isEqualTo(0.75);
        stat(1200, 1150, 9050);
        assertThat(load.getAsDouble()).isEqualTo(0.5);
    }

    @Test
    void aCountThatStandsOrGoesBackIsNoWaiting() throws IOException {
        ProcessorLoad load = new ProcessorLoad(() -> working, stat(1000, 1000, 1000));
        assertThat(load.getAsDouble()).isEqualTo(0.5);
        stat(1100, 1110, 990);
        assertThat(load.getAsDouble()).isEqualTo(0.5);
    }

    /** In a container the work is a share of its limit, and the waiting one of the machine. */
    @Test
    void itIsNeverMoreThanAllAndUnknownWhereTheWorkIs() throws IOException {
        ProcessorLoad load = new ProcessorLoad(() -> working, stat(0, 1000, 0));
        stat(0, 1000, 100);
        assertThat(load.getAsDouble()).isEqualTo(1);
        working = -1;
        stat(0, 1000, 200);
        assertThat(load.getAsDouble()).isNegative();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "cpu  1 2 3", "cpu  of another system than Linux is"})
    void whereNothingTellsOfWaitingTheWorkIsAll(String told) throws IOException {
        Path stat = dir.resolve("stat");
        ProcessorLoad load = new ProcessorLoad(() -> working, stat);
        assertThat(load.getAsDouble()).isEqualTo(0.5);
        Files.writeString(stat, told);
        assertThat(load.getAsDouble()).isEqualTo(0.5);
        stat(1000, 1000, 9000);
        assertThat(load.getAsDouble())
                .as("what was waited before the first look")
                .isEqualTo(0.5);
    }

    /** All of the work is a guest's, and so stands there twice. */
    private Path stat(long user, long idle, long iowait) throws IOException {
        return Files.writeString(
                dir.resolve("stat"),
                "cpu  %s 0 0 %s %s 0 0 0 %s 0\ncpu0 1 1 1 1 1 1 1 1 1 1\n".formatted(user, idle, iowait, user));
    }
}
