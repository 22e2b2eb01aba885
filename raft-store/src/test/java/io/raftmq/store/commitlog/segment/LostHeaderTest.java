package io.raftmq.store.commitlog.segment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A segment without header and index, in a file that an older segment used before. */
final class LostHeaderTest {
    private static final long START = 1L << 30;

    private final Random random = new Random(Long.getLong("chaos.seed", 1));
    private final ByteBuffer file = ByteBuffer.allocate(2 << 20);

    @TempDir
    Path dir;

    @Test
    void itsOwnRecordsAreReadableAndNoOlderOnes() throws IOException {
        for (int round = 0; round < 20; round++) {
            write(0, 1_000);
            List<Integer> own = write(START, 1 + random.nextInt(2 + round * 40));

            SegmentHeader header = readHeader();

            assertThat(header).isNotNull();
            List<Integer> readable = new ArrayList<>();
            for (int at = 0; at < file.capacity() - RecordHeader.BYTES; at += 8) {
                if (RecordHeader.decode(file, at, header.salt(), at) != null) {
                    readable.add(at);
                }
            }
            assertThat(readable).isEqualTo(own);
        }
    }

    @Test
    void olderRecordsAloneGiveNoHeader() throws IOException {
        write(0, 10);
        assertThat(readHeader()).isNull();
    }

    private SegmentHeader readHeader() throws IOException {
        Files.write(dir.resolve(Segment.name(START)), file.array());
        return SalvagedSegment.readHeader(dir, START);
    }

    /** Returns the offsets of the records. */
    private List<Integer> write(long start, int batches) {
        long salt = random.nextLong();
        List<Integer> offsets = new ArrayList<>();
        file.position(SegmentHeader.BYTES);
        for (int batch = 1; batch <= batches; batch++) {
            int at = file.position();
            ByteBuffer body = ByteBuffer.allocate(8 * random.nextInt(230));
            new RecordHeader(RecordHeader.ENTRY, (byte) 1, body.limit(), 7, 0, Checksums.of(body), batch, 1, batch, 0)
                    .encode(file, salt, at);
            offsets.addAll(List.of(at, file.put(body).position()));
            BatchTrailer trailer = new BatchTrailer(batch, at, start + at, start + at, 0, 0, 1, false, List.of());
            trailer.header(trailer.payload()).encode(file, salt, file.position());
            file.put(trailer.payload());
        }
        return offsets;
    }
}
