package io.raftmq.simulation;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class PowerCutTest {
    private static final int SECTORS = 64;

    @Test
    void aCopyKeepsSyncedWritesAndLosesOrTearsTheOthers(@TempDir Path dir) throws IOException {
        assumeTrue(Simulation.isActive());
        Path data = Files.createDirectory(dir.resolve("data"));
        Simulation.trackWrites(data);
        try (FileChannel file = FileChannel.open(data.resolve("new"), CREATE, WRITE)) {
            file.write(sectors("a"), 0);
            file.force(false);
            Files.move(data.resolve("new"), data.resolve("log"));
            file.write(sectors("b"), 0);

            assertThat(Simulation.copyAfterPowerCut(data, dir.resolve("copy"))).isOne();
        }
        assertThat(dir.resolve("copy/log"))
                .content()
                .matches("(a{512}|b{512}){" + SECTORS + "}")
                .contains("a");
        assertThat(data.resolve("log")).content().doesNotContain("a");
    }

    private static ByteBuffer sectors(String letter) {
        return ByteBuffer.wrap(letter.repeat(512 * SECTORS).getBytes(US_ASCII));
    }
}
