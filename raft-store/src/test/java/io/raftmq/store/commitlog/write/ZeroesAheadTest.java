package io.raftmq.store.commitlog.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.commitlog.SimulatedDisk;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.disk.DiskFile;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.SegmentFiles;
import io.raftmq.store.commitlog.segment.SegmentHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The segment's file is full of ones here, so that every zero that is written shows. */
class ZeroesAheadTest {
    private static final int BLOCK = 4096;
    private static final int STEP = 256 << 10;
    private static final int FILE = 4 << 20;
    private static final int SMALL = 1_000;
    private static final int LARGE = 100_000;

    private final CommitLogOptions options =
            CommitLogOptions.of(Path.of("simulated")).withSegments(4L * FILE, FILE);
    private final SimulatedDisk disk = new SimulatedDisk(new Random(1)).withBlock(BLOCK);
    private Segment open;
    private ZeroesAhead zeroes;
    private long syncs;

    @BeforeEach
    void aSegmentThatIsOnlyReserved() throws IOException {
        DiskFile file = disk.create("f");
        file.write(ones(FILE), 0);
        open = new Segment(new SegmentHeader(0, 7, false), file, FILE, SegmentHeader.BYTES);
        open.written(SegmentHeader.BYTES);
        zeroes = new ZeroesAhead(new SegmentFiles(disk, options, () -> 7, Runnable::run), options, () -> syncs);
    }

    @Test
    void largeSyncsCostNoZeroes() throws IOException {
        assertThat(writeUpTo(FILE / 2, LARGE)).isZero();
    }

    @Test
    void smallSyncsFindTheirSpaceWrittenSoonAfterABurst() throws IOException {
        writeUpTo(4 * STEP, LARGE);
        writeUpTo(6 * STEP, SMALL);
        assertThat(writeUpTo(10 * STEP, SMALL)).isGreaterThan(4 * (STEP - BLOCK));
        assertThat(zeroesIn(open.end(), FILE)).isLessThanOrEqualTo(STEP + BLOCK);
    }

    @Test
    void recordsAndTheEndOfTheFileStayAsTheyAre() throws IOException {
        writeUpTo(FILE - 3 * BLOCK, SMALL);
        assertThat(zeroesIn(0, open.end())).isZero();
        assertThat(zeroesIn(FILE - Segment.LAST_ZEROES, FILE)).isZero();
        assertThat(disk.size("f")).isEqualTo(FILE);
    }

    @Test
    void whatWasWrittenBeforeKeepsItsFences() throws IOException {
        open.written(FILE / 2);
        assertThat(writeUpTo(FILE / 2, SMALL)).isZero();
        assertThat(writeUpTo(FILE / 2 + STEP, SMALL)).isPositive();
    }

    /** Answers how many of the bytes found zeroes in their place. */
    private long writeUpTo(long end, int bytesASync) throws IOException {
        long found = 0;
        while (open.end() + bytesASync <= end) {
            found += zeroesIn(open.end(), open.end() + bytesASync);
            open.file().write(ones(bytesASync), open.end());
            open.end(open.end() + bytesASync);
            zeroes.afterWrite(open);
            syncs++;
        }
        return found;
    }

    private long zeroesIn(long from, long to) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) (to - from));
        open.read(bytes, from);
        return IntStream.range(0, bytes.capacity())
                .filter(at -> bytes.get(at) == 0)
                .count();
    }

    private static ByteBuffer ones(int length) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) 1);
        return ByteBuffer.wrap(bytes);
    }
}
