package io.raftmq.store.commitlog.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.commitlog.SimulatedDisk;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Deleted segments' files are written again, and are in nobody's way; that nothing of them is taken for the log is {@code CrashTest}'s to show. */
class SpareSegmentsTest {
    private static final int SEGMENT = 64 << 10;

    private SimulatedDisk disk = new SimulatedDisk(new Random(1));
    private CommitLogOptions options = CommitLogOptions.of(Path.of("simulated"))
            .withSegments(SEGMENT, 8 << 10)
            .withLimits(Long.MAX_VALUE, 0, 0)
            .withSpareBytes(2 * SEGMENT);

    private SegmentFiles files() throws IOException {
        return new SegmentFiles(disk, options, () -> 7, Runnable::run);
    }

    private static Segment full(SegmentFiles files) {
        Segment segment = files.create(false, 0);
        files.extend(segment, SEGMENT);
        return segment;
    }

    @Test
    void aDeletedSegmentIsTheNextOnesFile() throws IOException {
        SegmentFiles files = files();
        files.delete(full(files));
        assertThat(files.spareBytes()).isEqualTo(SEGMENT);
        assertThat(files.bytes()).isZero();
        Segment next = files.create(false, 0);
        assertThat(next.allocated()).isEqualTo(SEGMENT);
        assertThat(files.bytes()).isEqualTo(SEGMENT);
        assertThat(files.spareBytes()).isZero();
        assertThat(disk.list()).containsExactly(Segment.name(next.start()));
    }

    @Test
    void noMoreAreKeptThanAskedForAndNoSmallOnes() throws IOException {
        SegmentFiles files = files();
        Segment small = files.create(false, 0);
        Segment first = full(files);
        Segment second = full(files);
        Segment third = full(files);
        files.delete(small);
        assertThat(disk.list()).hasSize(3);
        files.delete(first);
        files.delete(second);
        files.delete(third);
        assertThat(disk.list()).hasSize(2);
        options = options.withSpareBytes(SEGMENT);
        assertThat(files().spareBytes())
                .as("the next start, with another setting")
                .isEqualTo(SEGMENT);
        assertThat(disk.list()).hasSize(1);
    }

    @Test
    void whoNeedsTheRoomGetsIt() throws IOException {
        options = options.withLimits(3L * SEGMENT, 0, 0);
        SegmentFiles files = files();
        Segment open = full(files);
        files.delete(full(files));
        assertThat(files.left()).isEqualTo(2L * SEGMENT);
        disk.capacity(2L * SEGMENT + SEGMENT / 2);
        files.measureDisk();
        assertThat(disk.list()).as("others may fill the disk").containsExactly(Segment.name(open.start()));
    }

    @Test
    void aSegmentThatIsDeletedInPiecesNeverComesBackShort() throws IOException {
        options = options.withSpareBytes(0);
        for (int operations = 1; operations <= 12; operations++) {
            disk = new SimulatedDisk(new Random(operations));
            SegmentFiles files = files();
            Segment segment = full(files);
            segment.file().force();
            String name = Segment.name(segment.start());
            disk.cutAfter(operations);
            files.delete(segment);
            disk = disk.afterPowerCut();
            if (disk.list().contains(name)) {
                assertThat(disk.size(name)).isEqualTo(SEGMENT);
            }
            files();
            assertThat(disk.list()).allMatch(name::equals);
        }
    }

    /** What a slow reader's socket has not sent yet are pages of the cache. */
    @Test
    void wherePagesOfTheCacheWouldBeWrittenToNothingIsKept() throws IOException {
        disk.withBlock(1);
        SegmentFiles files = files();
        files.delete(full(files));
        assertThat(disk.list()).isEmpty();
    }

    /** A start would take as long as it takes to read what a former segment left. */
    @Test
    void recoveryLooksNoFurtherThanTwoFences() throws IOException {
        int large = 4 << 20;
        options = options.withSegments(large, large / 16).withSpareBytes(large);
        SegmentFiles files = files();
        Segment former = files.create(false, large);
        files.delete(former);
        Segment next = files.create(false, 0);
        disk.failReads(Segment.name(next.start()), large / 2);
        ScanResult scan =
                new SegmentScanner(next.header(), next.file(), next.allocated(), files.fences(), false, -1).scan();
        assertThat(scan.batches()).isZero();
        assertThat(scan.damaged()).isFalse();
        assertThat(scan.leftovers()).isZero();
    }
}
