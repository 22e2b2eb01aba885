package io.raftmq.store.commitlog.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.disk.DiskFile;
import io.raftmq.store.commitlog.disk.ReadOnlyFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ScanWindowTest {
    private static final int MIB = 1 << 20;
    private static final int SIZE = 2 * MIB;
    private static final long SALT = 7;

    @ParameterizedTest
    @ValueSource(ints = {16, 4096, 4104, MIB - 8, MIB, MIB + 8, SIZE - RecordHeader.BYTES})
    void aSearchSkipsZeroesAndNoHeader(int position, @TempDir Path dir) throws IOException {
        int strayByte = position - 11;
        ByteBuffer bytes = ByteBuffer.allocate(SIZE).put(strayByte, (byte) 1);
        RecordHeader.bare(RecordHeader.ENTRY, (byte) 0, new GroupId(1, 0), 1, 1, 1)
                .encode(bytes.position(position), SALT, position);
        try (DiskFile file = new ReadOnlyFile(Files.write(dir.resolve("segment"), bytes.array()))) {
            ScanWindow window = new ScanWindow(new SegmentHeader(0, SALT, false), file, SIZE);
            List<Long> found = new ArrayList<>();
            int steps = 0;
            for (long offset = 0; offset < SIZE; offset = window.nextCandidate(offset)) {
                steps++;
                if (window.header(offset) != null) {
                    found.add(offset);
                }
            }

            assertThat(found).containsExactly((long) position);
            assertThat(steps).isLessThan(20);
            assertThat(window.anything(0, strayByte)).isFalse();
            assertThat(window.anything(0, strayByte + 1)).isTrue();
        }
    }
}
