package io.raftmq.store.commitlog.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.DirectReadStats;
import io.raftmq.store.GroupId;
import io.raftmq.store.LentPayload;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.commitlog.Entries;
import io.raftmq.store.commitlog.RecordingFaults;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.disk.DirectWrites;
import io.raftmq.store.commitlog.disk.Disk;
import io.raftmq.store.commitlog.disk.DiskFile;
import io.raftmq.store.commitlog.disk.RealDisk;
import io.raftmq.store.commitlog.segment.RecordHeader;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.SegmentHeader;
import io.raftmq.store.commitlog.segment.Sidecar;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large entries of a real disk, which go past the page cache to the first few who want them. */
final class DirectReadsTest {
    private static final GroupId GROUP = new GroupId(1, 0);
    private static final GroupId NEIGHBOUR = new GroupId(1, 1);
    private static final int SIZE = 300_001;
    /** Where the first entry's payload has begun for sure. */
    private static final int WITHIN_THE_FIRST = 100_000;

    @TempDir
    Path directory;

    private CommitLogOptions options;
    private CommitLog log;

    @BeforeEach
    void open(@TempDir Path beside) throws IOException {
        options = CommitLogOptions.of(directory).withSegments(8 << 20, 1 << 20).withLimits(Long.MAX_VALUE, 0, 2);
        log = CommitLog.open(options, new RecordingFaults());
        assumeThat(DirectWrites.block(beside)).isGreaterThan(1);
    }

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void eachIsLentAsItWasAppendedFromSealedSegmentsAndTheOpenOne() {
        append(1, 40);
        log.close();
        log = CommitLog.open(options, new RecordingFaults());
        append(41, 42);

        for (int index = 1; index <= 42; index++) {
            try (LentPayload payload = borrow(index).orElseThrow()) {
                assertThat(payload.bytes()).isEqualTo(ByteBuffer.wrap(Entries.payload(index, 1, SIZE)));
            }
        }
    }

    @Test
    void aQuickDiskIsAskedForSeveralReadersAndASlowOneForTheFirst() throws IOException {
        append(1, 1);
        log.close();

        assertThat(readersServedPastTheCache(Duration.ofMillis(1))).isEqualTo(ReadAdmission.MOST_READS);
        assertThat(readersServedPastTheCache(Duration.ofSeconds(2))).isEqualTo(1);
    }

    /** Of many who want the same bytes, where time passes only while the disk reads. */
    private int readersServedPastTheCache(Duration aRead) throws IOException {
        var clock = new Object() {
            LongSupplier bytesRead = () -> 0;
        };
        try (Disk disk = RealDisk.open(directory, true);
                DiskFile file = disk.open(Segment.name(0))) {
            Segment segment = new Segment(new SegmentHeader(0, 7, false), file, SIZE, SIZE);
            DirectReads reads =
                    new DirectReads(disk.block(), () -> clock.bytesRead.getAsLong() / SIZE * aRead.toNanos());
            clock.bytesRead = () -> reads.stats().bytes();
            int served = 0;
            for (int reader = 0; reader < 2 * ReadAdmission.MOST_READS; reader++) {
                try (LentPayload loan = reads.read(segment, 0, SIZE)) {
                    served += loan == null ? 0 : 1;
                }
            }
            return served;
        }
    }

    @Test
    void whatIsSmallOrInThePageCacheIsLeftToIt() {
        append(1, 1);
        log.group(GROUP).append(Entries.run(2, 2, 1, DirectReads.LEAST_BYTES / 2), true);
        log.group(GROUP).slice(1).close();

        assertThat(borrow(1)).isEmpty();
        assertThat(borrow(2)).isEmpty();
    }

    @Test
    void readersWhoKeepAllTheMemoryLeaveOthersThePageCache() {
        int last = DirectReads.MEMORY_BYTES / SIZE + 2;
        append(1, last);
        List<LentPayload> kept = new ArrayList<>();
        for (int index = 1; index < last; index++) {
            borrow(index).ifPresent(kept::add);
        }
        assertThat(kept).hasSizeBetween(last / 2, DirectReads.MEMORY_BYTES / SIZE);
        assertThat(log.directReads())
                .isEqualTo(new DirectReadStats(
                        (long) kept.size() * (RecordHeader.BYTES + SIZE), last - 1 - kept.size(), 0));

        kept.get(0).close();
        assertThat(borrow(last - 1)).as("the cache has it by now").isEmpty();
        assertThat(borrow(last)).isPresent();
    }

    @Test
    void aDamagedEntryIsNotLent() throws IOException {
        append(1, 1);
        try (RandomAccessFile segment = open(Segment.name(0))) {
            segment.seek(WITHIN_THE_FIRST);
            int was = segment.read();
            segment.seek(WITHIN_THE_FIRST);
            segment.write(was ^ 1);
        }

        assertThat(borrow(1)).isEmpty();
        assertThatThrownBy(() -> log.group(GROUP).slice(1)).isInstanceOf(DamagedEntryException.class);
    }

    /** The memory still has the whole of it, from the read before. */
    @Test
    void anEntryThatWasCutOffIsNotLent() throws IOException {
        append(1, 40);
        borrow(1).orElseThrow().close();
        try (RandomAccessFile segment = open(Segment.name(0))) {
            segment.setLength(WITHIN_THE_FIRST / 8192 * 8192);
        }

        assertThat(borrow(1)).isEmpty();
        assertThat(log.directReads()).isEqualTo(new DirectReadStats(RecordHeader.BYTES + SIZE, 0, 1));
    }

    @Test
    void anotherEntryIsNotLentForTheWordOfASidecar() throws IOException {
        int inASegment = (8 << 20) / SIZE;
        append(1, 40);
        log.close();
        log = CommitLog.open(options, new RecordingFaults());
        try (RandomAccessFile sidecar = open(Sidecar.name(0))) {
            sidecar.seek(sidecar.length() - 2 * Long.BYTES);
            sidecar.writeLong(sidecar.readLong());
        }

        assertThat(borrow(inASegment)).isEmpty();
        assertThat(borrow(inASegment - 1)).isPresent();
    }

    @Test
    void whoReadsThroughThePageCacheDoesNotBringTheNeighboursAlong() throws IOException {
        for (int index = 1; index <= 20; index++) {
            append(index, index);
            log.group(NEIGHBOUR).append(Entries.run(index, index, 1, 3 * SIZE), true);
        }
        log.group(GROUP).slice(1).close(); // loads what it takes
        long before = readByThisThread();
        for (int index = 2; index <= 20; index++) {
            log.group(GROUP).slice(index).close();
        }

        long read = readByThisThread() - before;
        assumeThat(read).as("the file system counts what it reads").isPositive();
        assertThat(read).isLessThan(30L * SIZE);
    }

    private static long readByThisThread() throws IOException {
        Path counts = Path.of("/proc/thread-self/io");
        assumeThat(counts).isReadable();
        return Files.readAllLines(counts).stream()
                .filter(line -> line.startsWith("read_bytes: "))
                .mapToLong(line -> Long.parseLong(line.substring("read_bytes: ".length())))
                .sum();
    }

    private void append(int first, int last) {
        for (int index = first; index <= last; index++) {
            log.group(GROUP).append(Entries.run(index, index, 1, SIZE), index == last);
        }
    }

    private Optional<LentPayload> borrow(long index) {
        return log.group(GROUP).borrow(index);
    }

    private RandomAccessFile open(String name) throws IOException {
        return new RandomAccessFile(directory.resolve(name).toFile(), "rw");
    }
}
