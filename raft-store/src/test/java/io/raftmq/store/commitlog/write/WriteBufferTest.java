package io.raftmq.store.commitlog.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.commitlog.SimulatedDisk;
import io.raftmq.store.commitlog.disk.DiskFile;
import io.raftmq.store.commitlog.segment.RecordHeader;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.SegmentHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WriteBufferTest {
    private static final int FILE_BYTES = 256 << 10;

    private final Random random = new Random(1);
    private final SimulatedDisk disk = new SimulatedDisk(random);

    /** A record's payload and where it must be found. */
    private record Written(long offset, byte[] payload) {}

    @ParameterizedTest
    @ValueSource(ints = {1, 512, 4096})
    void whatIsWrittenInBlocksIsFoundWhereItBelongs(int block) throws IOException {
        Recorded file = new Recorded(block);
        Segment segment = new Segment(new SegmentHeader(0, 7, false), file, FILE_BYTES, SegmentHeader.BYTES);
        List<Written> all = new ArrayList<>();
        WriteBuffer out = new WriteBuffer(8 << 10, block);
        long offset = SegmentHeader.BYTES;
        for (int batch = 0; batch < 60; batch++) {
            if (batch % 20 == 19) {
                out = new WriteBuffer(8 << 10, block); // as after a restart: it finds in the file what it continues
            }
            for (int i = 0; i <= random.nextInt(3); i++) {
                byte[] payload = new byte[random.nextInt(batch % 10 == 0 ? 20_000 : 600)];
                random.nextBytes(payload);
                out.put(header(payload.length, offset), segment, offset);
                out.put(ByteBuffer.wrap(payload));
                all.add(new Written(offset, payload));
                offset += RecordHeader.size(payload.length);
            }
            out.flush();
            for (Written each : all) {
                assertHolds(segment, each);
            }
        }
        assertThat(all.size()).isGreaterThan(60);
        assertThat(file.off).isZero();
        assertThat(file.pieces).isGreaterThan(60);
    }

    @ParameterizedTest
    @ValueSource(ints = {512, 4096})
    void aFileThatEndsWithinABlockIsNotMadeLonger(int block) throws IOException {
        Recorded file = new Recorded(1);
        int end = SegmentHeader.BYTES + 5 * RecordHeader.size(100) > block ? block * 2 - 100 : block - 100;
        Segment segment = new Segment(new SegmentHeader(0, 7, false), file, end, SegmentHeader.BYTES);
        file.file.truncate(end);
        WriteBuffer out = new WriteBuffer(8 << 10, block);
        long offset = SegmentHeader.BYTES;
        byte[] payload = new byte[100];
        while (offset + RecordHeader.size(100) <= end) {
            random.nextBytes(payload);
            out.put(header(100, offset), segment, offset);
            out.put(ByteBuffer.wrap(payload));
            out.flush();
            assertHolds(segment, new Written(offset, payload));
            offset += RecordHeader.size(100);
        }
        assertThat(file.size()).isEqualTo(end);
    }

    private static RecordHeader header(int length, long index) {
        return new RecordHeader(RecordHeader.ENTRY, (byte) 1, length, 1, 0, 0, index, 1, 1, 0);
    }

    private static void assertHolds(Segment segment, Written record) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(RecordHeader.BYTES + record.payload.length);
        segment.read(bytes, record.offset);
        assertThat(RecordHeader.decode(bytes, 0, 7, record.offset)).isNotNull();
        assertThat(bytes.slice(RecordHeader.BYTES, record.payload.length)).isEqualTo(ByteBuffer.wrap(record.payload));
    }

    /** A file of zeroes that notes whether it is written in whole blocks. */
    private final class Recorded implements DiskFile {
        private final DiskFile file;
        private final int block;
        /** How far positions and lengths were off the blocks, summed up. */
        private long off;

        private int pieces;

        Recorded(int block) throws IOException {
            this.block = block;
            this.file = disk.create("f");
            file.write(ByteBuffer.allocate(FILE_BYTES), 0);
        }

        @Override
        public int readPastTheCache(ByteBuffer into, long position) throws IOException {
            return file.readPastTheCache(into, position);
        }

        @Override
        public void write(ByteBuffer from, long position) throws IOException {
            off += position % block + from.remaining() % block;
            pieces++;
            file.write(from, position);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void read(ByteBuffer into, long position) throws IOException {
            file.read(into, position);
        }

        @Override
        public boolean reserve(long from, long to) throws IOException {
            return file.reserve(from, to);
        }

        @Override
        public void force() throws IOException {
            file.force();
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public FileChannel channel() {
            return file.channel();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
