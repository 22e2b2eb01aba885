package io.raftmq.store.commitlog.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RealDiskTest {
    private static final int BLOCK = 4096;
    private static final int BLOCKS = 64;

    @TempDir
    private Path directory;

    private final Random random = new Random(1);

    /** Whole blocks may go past the page cache, other pieces go through it, and readers look into it. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFileReadsAsWrittenWhicheverWayEachPieceWent(boolean direct) throws IOException {
        byte[] expected = new byte[BLOCKS * BLOCK];
        try (RealDisk disk = RealDisk.open(directory, direct)) {
            assertThat(disk.list()).containsExactly("LOCK");
            try (DiskFile file = disk.create("f")) {
                file.write(ByteBuffer.wrap(expected), 0);
                for (int i = 0; i < 400; i++) {
                    boolean whole = random.nextBoolean();
                    int unit = whole ? BLOCK : 1;
                    int from = random.nextInt(expected.length / unit) * unit;
                    int length = (1 + random.nextInt(Math.min(4 * BLOCK, expected.length - from) / unit)) * unit;
                    ByteBuffer bytes = Blocks.allocate(4 * BLOCK, BLOCK).limit(length);
                    while (bytes.hasRemaining()) {
                        byte value = (byte) random.nextInt();
                        expected[from + bytes.position()] = value;
                        bytes.put(value);
                    }
                    file.write(bytes.flip(), from);
                    if (random.nextInt(10) == 0) {
                        file.force();
                    }
                    assertThat(content(file, expected.length)).isEqualTo(expected);
                }
            }
            try (DiskFile file = disk.open("f")) {
                assertThat(content(file, expected.length)).isEqualTo(expected);
            }
        }
    }

    @Test
    void reservedSpaceReadsAsZeroesAndTakesWhatIsWritten() throws IOException {
        byte[] expected = new byte[4 * BLOCK];
        try (RealDisk disk = RealDisk.open(directory, true);
                DiskFile file = disk.create("f")) {
            expected[0] = 1;
            file.write(ByteBuffer.wrap(expected, 0, 100), 0);
            if (file.reserve(100, expected.length)) {
                assertThat(file.size()).isEqualTo(expected.length);
                assertThat(content(file, expected.length)).isEqualTo(expected);
                expected[2 * BLOCK] = 2;
                file.write(Blocks.allocate(BLOCK, BLOCK).put(0, (byte) 2), 2 * BLOCK);
                assertThat(content(file, expected.length)).isEqualTo(expected);
            } else {
                assertThat(file.size()).isEqualTo(100);
            }
        }
    }

    private static byte[] content(DiskFile file, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        file.read(bytes, 0);
        return Arrays.copyOf(bytes.array(), length);
    }
}
