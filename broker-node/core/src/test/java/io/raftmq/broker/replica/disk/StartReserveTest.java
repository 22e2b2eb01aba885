package io.raftmq.broker.replica.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartReserveTest {
    private long free = 1L << 30;

    @Test
    void aStartOnAFullDiskGetsTheSpaceWhichIsTakenBackOnceThereIsRoom(@TempDir Path dir) throws IOException {
        Path file = Files.createDirectory(dir.resolve("store")).resolve("reserve");
        StartReserve reserve = new StartReserve(dir, 16 << 20, () -> free);
        reserve.keep();
        reserve.releaseIfNeeded();
        assertThat(file).hasSize(8 << 20);

        free = 0;
        reserve.releaseIfNeeded();
        free = 100 << 20;
        reserve.keep();
        assertThat(file).doesNotExist();

        free = 1L << 30;
        reserve.keep();
        assertThat(file).exists();
    }
}
