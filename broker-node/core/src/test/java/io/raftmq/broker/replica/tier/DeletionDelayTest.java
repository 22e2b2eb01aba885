package io.raftmq.broker.replica.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.objectstore.DirectoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeletionDelayTest {
    private static final long DELAY = 2_400;

    private final DeletionDelay delay = new DeletionDelay(DELAY);

    @Test
    void aPositionIsNeverEarlyAndAtMostAStepLate() {
        for (long now = 1; now < 3 * DELAY; now++) {
            assertThat(delay.dueThrough("p", now, now)).isBetween(now - DELAY - 100, Math.max(0, now - DELAY));
        }
    }

    @Test
    void aRestartContinuesTheWaitWithoutCountingTheDowntime(@TempDir Path dir) throws IOException {
        delay.isDue("k", 0);
        delay.save(new DirectoryStore(dir), 1_000);

        DeletionDelay restarted = new DeletionDelay(DELAY);
        restarted.load(new DirectoryStore(dir), 50_000);
        assertThat(restarted.isDue("k", 51_399)).isFalse();
        assertThat(restarted.isDue("k", 51_400)).isTrue();
    }

    @Test
    void aCorruptFileShortensNoWait(@TempDir Path dir) throws IOException {
        delay.isDue("k", 0);
        delay.save(new DirectoryStore(dir), 1_000);
        Path file = dir.resolve(DeletionDelay.FILE);
        Files.writeString(file, Files.readString(file).replace(" 1000", " 9000"));

        DeletionDelay restarted = new DeletionDelay(DELAY);
        assertThatThrownBy(() -> restarted.load(new DirectoryStore(dir), 0)).hasMessageContaining("checksum");
        assertThat(restarted.isDue("k", DELAY)).isFalse();
    }
}
